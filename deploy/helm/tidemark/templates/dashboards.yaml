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
  {{- range $path, $_ := .Files.Glob "files/dashboards/*.json" }}
  {{ base $path }}: {{ $.Files.Get $path | mustFromJson | toJson | quote }}
  {{- else }}
  {{- fail "files/dashboards has no dashboards. Clone the repository with core.symlinks=true." }}
  {{- end }}
{{- end }}
