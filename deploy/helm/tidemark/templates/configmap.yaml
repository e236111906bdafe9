apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "tidemark.metadata" (dict "root" .) | nindent 2 }}
data:
  tidemark.yml: |
    {{- include "tidemark.config" (dict "root" .) | nindent 4 }}
{{- if eq .Values.mode "sidecar-companion" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "tidemark.metadata" (dict "root" . "suffix" "-sidecar") | nindent 2 }}
data:
  tidemark.yml: |
    {{- include "tidemark.config" (dict "root" . "sidecar" true) | nindent 4 }}
{{- end }}
