{{- if .Values.dashboards.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "tidemark.metadata" (dict "root" . "suffix" "-dashboards" "labels" .Values.dashboards.labels) | nindent 2 }}
  {{- with .Values.dashboards.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{- /* Grafana's sidecar writes the dashboards of all applications to one folder, so the file names need a prefix. */}}
  {{- range $path, $_ := .Files.Glob "files/dashboards/*.json" }}
  tidemark-{{ base $path | trimPrefix "tidemark-" }}: {{ $.Files.Get $path | mustFromJson | toJson | quote }}
  {{- end }}
{{- end }}
