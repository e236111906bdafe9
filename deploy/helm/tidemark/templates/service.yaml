{{- /* The headless Service gives the pods their DNS names. It is separate because the clusterIP of a Service cannot be changed. */ -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "tidemark.metadata" (dict "root" .) | nindent 2 }}
spec:
  clusterIP: None
  selector:
    {{- include "tidemark.selectorLabels" . | nindent 4 }}
  ports:
    - name: http
      port: 10920
      targetPort: tidemark
{{- /* Each shard has its own Service. A shared one would answer the requests of one page from different shards. */}}
{{- $service := .Values.service }}
{{- range $shard := until (include "tidemark.replicas" . | int) }}
---
apiVersion: v1
kind: Service
metadata:
  {{- $name := include "tidemark.webServiceName" (dict "root" $ "shard" $shard) }}
  {{- include "tidemark.metadata" (dict "root" $ "name" $name "annotations" $service.annotations) | nindent 2 }}
spec:
  type: {{ $service.type }}
  {{- with $service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector:
    {{- include "tidemark.selectorLabels" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ include "tidemark.fullname" $ }}-{{ $shard }}
  ports:
    - name: http
      port: {{ $service.port }}
      targetPort: {{ $service.targetPort }}
      {{- with $service.nodePort }}
      nodePort: {{ . }}
      {{- end }}
{{- end }}
