{{- $operator := include "tidemark.operator" . }}
{{- if ne $operator "none" }}
{{- $prometheus := eq $operator "prometheus" }}
apiVersion: {{ $prometheus | ternary "monitoring.coreos.com/v1" "operator.victoriametrics.com/v1beta1" }}
kind: {{ $prometheus | ternary "PodMonitor" "VMPodScrape" }}
metadata:
  {{- include "tidemark.metadata" (dict "root" . "labels" .Values.monitoring.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "tidemark.selectorLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: tidemark
      path: /metrics
      interval: {{ .Values.monitoring.interval }}
      {{- with .Values.monitoring.scrapeTimeout }}
      scrapeTimeout: {{ . }}
      {{- end }}
      {{- with .Values.monitoring.tlsConfig }}
      scheme: https
      tlsConfig: {{ toJson . }}
      {{- end }}
      {{- with .Values.monitoring.basicAuth }}
      basicAuth: {{ toJson . }}
      {{- end }}
      {{ $prometheus | ternary "relabelings" "relabelConfigs" }}:
        # Unlike the pod's address, its name stays the same after a restart.
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
        {{- with .Values.monitoring.relabelings }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.monitoring.metricRelabelings }}
      {{ $prometheus | ternary "metricRelabelings" "metricRelabelConfigs" }}:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
