{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "tidemark.metadata" (dict "root" .) | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "tidemark.releaseLabels" . | nindent 6 }}
  policyTypes: [Ingress{{ if .Values.networkPolicy.egress }}, Egress{{ end }}]
  ingress:
    - ports:
        - {port: 10920, protocol: TCP}
        {{- if ne .Values.service.targetPort "tidemark" }}
        - {port: {{ .Values.service.targetPort }}, protocol: TCP}
        {{- end }}
      from:
        {{- toYaml .Values.networkPolicy.ingressFrom | nindent 8 }}
    {{- /* The commands in a shard's pod ask the other shards, and the cleanup asks all of them. */}}
    {{- $servers := dict "podSelector" (dict "matchLabels" (include "tidemark.selectorLabels" . | fromYaml)) }}
    {{- $clients := eq .Values.mode "sharded" | ternary (list $servers) list }}
    {{- if include "tidemark.hasCleanup" . }}
      {{- $clients = append $clients (dict "podSelector" (dict "matchLabels" (include "tidemark.cleanupLabels" . | fromYaml))) }}
    {{- end }}
    {{- if $clients }}
    - ports: [{port: 10920, protocol: TCP}]
      from: {{ toJson $clients }}
    {{- end }}
  {{- with .Values.networkPolicy.egress }}
  egress:
    {{- toYaml . | nindent 4 }}
    {{- if $clients }}
    - ports: [{port: 10920, protocol: TCP}]
      to: {{ toJson (list $servers) }}
    {{- end }}
  {{- end }}
{{- end }}
