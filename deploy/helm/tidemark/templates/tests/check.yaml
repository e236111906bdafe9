apiVersion: v1
kind: Pod
metadata:
  {{- $labels := merge (include "tidemark.releaseLabels" . | fromYaml) (.Values.podLabels | default dict) }}
  {{- include "tidemark.metadata" (dict "root" . "suffix" "-test" "labels" $labels) | nindent 2 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  containers:
    - name: check
      # The name of this pod has no ordinal, so the shard index must be explicit.
      args: [check, --config, /etc/tidemark/tidemark.yml, --set, clusters.0.shard=0]
      {{- include "tidemark.container" . | nindent 6 }}
  {{- include "tidemark.pod" . | nindent 2 }}
