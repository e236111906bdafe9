{{- $operator := include "tidemark.operator" . }}
{{- if ne $operator "none" }}
{{- $prometheus := eq $operator "prometheus" }}
{{- $apiVersion := $prometheus | ternary "monitoring.coreos.com/v1" "operator.victoriametrics.com/v1beta1" }}
{{- $selectors := dict "" (include "tidemark.selectorLabels" . | fromYaml) }}
{{- if eq .Values.mode "sidecar-companion" }}
{{- $_ := set $selectors "-sidecar" .Values.sidecar.podLabels }}
{{- end }}
{{- range $suffix, $selector := $selectors }}
---
apiVersion: {{ $apiVersion }}
kind: {{ $prometheus | ternary "PodMonitor" "VMPodScrape" }}
metadata:
  {{- include "tidemark.metadata" (dict "root" $ "suffix" $suffix "labels" $.Values.monitoring.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- toYaml $selector | nindent 6 }}
  podMetricsEndpoints:
    - port: tidemark
      path: /metrics
      interval: {{ $.Values.monitoring.interval }}
      {{- with $.Values.monitoring.tlsConfig }}
      scheme: https
      tlsConfig: {{ toJson . }}
      {{- end }}
      {{- with $.Values.monitoring.basicAuth }}
      basicAuth: {{ toJson . }}
      {{- end }}
      {{ $prometheus | ternary "relabelings" "relabelConfigs" }}:
        # Unlike the pod's address, its name stays the same after a restart.
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
        # Sidecars share the companion's job, so that TidemarkDown also covers sidecars that have never started.
        - action: replace
          replacement: {{ $.Release.Namespace }}/{{ include "tidemark.fullname" $ }}
          targetLabel: job
        {{- if eq $.Values.mode "sidecar-companion" }}
        # TidemarkDown also fires if one of the two roles has no target.
        - action: replace
          replacement: {{ empty $suffix | ternary "companion" "sidecar" }}
          targetLabel: sidecar_role
        {{- end }}
{{- end }}
{{- end }}
