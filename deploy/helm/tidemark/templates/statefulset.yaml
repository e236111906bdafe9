{{- /* Both modes use a StatefulSet. Its volume claims survive an uninstall, and the pod ordinal is the shard index. */ -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "tidemark.metadata" (dict "root" .) | nindent 2 }}
spec:
  serviceName: {{ include "tidemark.fullname" . }}
  # One pod per shard. Do not scale it by hand: two replicas of one instance would count every subscription twice.
  replicas: {{ include "tidemark.replicas" . }}
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "tidemark.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "tidemark.selectorLabels" . | fromYaml) (.Values.podLabels | default dict) (.Values.commonLabels | default dict) | toYaml | nindent 8 }}
      annotations:
        {{- /* The daemon reloads the other keys from the ConfigMap, so they do not replace the pod. */}}
        {{- $prefixes := (.Files.Get "files/reloadable.yaml" | fromYaml).prefixes }}
        checksum/config: {{ include "tidemark.restartValues" (dict "value" (include "tidemark.config" . | fromYaml) "key" "" "prefixes" $prefixes) | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      containers:
        - name: tidemark
          args: [serve, --config, /etc/tidemark/tidemark.yml]
          # Commands from `kubectl exec` write their plans and audit logs here.
          workingDir: /var/lib/tidemark
          ports:
            - name: tidemark
              containerPort: 10920
            # Probes have their own port, so that clients of the main port cannot use up their connections.
            - name: probes
              containerPort: 10921
          livenessProbe:
            httpGet: {path: /-/healthy, port: probes}
            periodSeconds: 30
            timeoutSeconds: 5
            failureThreshold: 4
          readinessProbe:
            httpGet: {path: /-/ready, port: probes}
            periodSeconds: 5
            timeoutSeconds: 5
          terminationMessagePolicy: FallbackToLogsOnError
          {{- include "tidemark.container" . | nindent 10 }}
            - name: state
              mountPath: /var/lib/tidemark
        {{- with .Values.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- include "tidemark.pod" . | nindent 6 }}
  {{- if not .Values.persistence.enabled }}
        - name: state
          emptyDir: {}
  {{- else }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
  {{- end }}
