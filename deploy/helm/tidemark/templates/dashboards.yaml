{{- if .Values.dashboards.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $ui := include "tidemark.uiUrl" . | default "http://localhost:10920" }}
  {{- include "tidemark.metadata" (dict "root" . "suffix" "-dashboards" "labels" .Values.dashboards.labels "annotations" .Values.dashboards.annotations) | nindent 2 }}
data:
  {{- range $path, $_ := .Files.Glob "files/dashboards/*.json" }}
  {{ base $path }}: {{ $.Files.Get $path | replace "http://localhost:10920" $ui | mustFromJson | toJson | quote }}
  {{- else }}
  {{- fail "files/dashboards has no dashboards. Clone the repository with core.symlinks=true." }}
  {{- end }}
{{- end }}
