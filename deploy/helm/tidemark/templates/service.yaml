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
