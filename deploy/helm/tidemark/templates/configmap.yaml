apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "tidemark.metadata" (dict "root" .) | nindent 2 }}
data:
  tidemark.yml: |
    {{- include "tidemark.config" . | nindent 4 }}
