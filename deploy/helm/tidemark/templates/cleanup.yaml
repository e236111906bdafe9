{{- if include "tidemark.hasCleanup" . }}
{{- $cleanup := .Values.cleanup }}
{{- $name := printf "%s-cleanup" (include "tidemark.fullname" . | trunc 44 | trimSuffix "-") }}

{{- /* The job uses the server's templates with its own values. Neither pod gets the credentials of the other. */}}
{{- $values := deepCopy .Values }}
{{- $job := dict "Values" $values "Release" .Release "Chart" .Chart }}
{{- $_ := set $values "mode" "single" }}
{{- $_ := set $values "web" (dict "configSecret" dict "tlsSecret" dict "clientCaSecret" dict) }}
{{- $own := $cleanup.pulsar }}
{{- if or $own.tokenSecret.name $own.oauth2KeySecret.name $own.clientCertSecret.name }}
  {{- $_ := set $values.pulsar "tokenSecret" $own.tokenSecret }}
  {{- $_ := set $values.pulsar.oauth2 "keySecret" $own.oauth2KeySecret }}
  {{- /* A broker can require a certificate in addition to a token. */}}
  {{- if $own.clientCertSecret.name }}{{ $_ := set $values.pulsar "clientCertSecret" $own.clientCertSecret }}{{ end }}
{{- end }}
{{- with $cleanup.resources }}{{ $_ := set $values "resources" . }}{{ end }}

{{- /* The login for the daemon's port. */}}
{{- $login := $cleanup.daemon }}
{{- $ca := dict "name" ($login.caSecret.name | default .Values.web.tlsSecret.name) "key" $login.caSecret.key }}
{{- $files := dict "daemon-ca.crt" $ca "daemon-password" $login.passwordSecret }}
{{- range list "tls.crt" "tls.key" }}
  {{- $_ := set $files (print "daemon-" .) (dict "name" $login.clientCertSecret.name "key" .) }}
{{- end }}
{{- $config := omit (include "tidemark.config" $job | fromYaml) "web" "state" }}
{{- if $ca.name }}
  {{- $config = mergeOverwrite $config (dict "daemon" (dict "tls" (dict "ca_file" "/etc/tidemark/daemon-ca.crt"))) }}
{{- end }}
{{- if $login.clientCertSecret.name }}
  {{- $tls := dict "cert_file" "/etc/tidemark/daemon-tls.crt" "key_file" "/etc/tidemark/daemon-tls.key" }}
  {{- $config = mergeOverwrite $config (dict "daemon" (dict "tls" $tls)) }}
{{- end }}
{{- if $login.username }}
  {{- $basic := dict "user" $login.username "password_file" "/etc/tidemark/daemon-password" }}
  {{- $config = mergeOverwrite $config (dict "daemon" (dict "auth" (dict "basic" $basic))) }}
{{- end }}
{{- with $cleanup.maxMemory }}{{ $config = mergeOverwrite $config (dict "memory" (dict "max_bytes" .)) }}{{ end }}
{{- if not (include "tidemark.hasOwnDaemonEnv" .) }}
  {{- $urls := include "tidemark.daemonUrls" (dict "root" . "scheme" (empty $ca.name | ternary "http" "https")) }}
  {{- $_ := set $values "extraEnv" (prepend ($values.extraEnv | default list) (dict "name" "TIDEMARK_DAEMON" "value" $urls)) }}
{{- end }}

{{- /* Two pods can share a ReadWriteOnce volume if they run on the same node. */}}
{{- $firstPod := printf "%s-0" (include "tidemark.fullname" .) }}
{{- if not $cleanup.auditLogClaim }}
  {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (dict "statefulset.kubernetes.io/pod-name" $firstPod)) }}
  {{- $_ := set $values "affinity" (dict "podAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term))) }}
{{- end }}

{{- /* The commands run without a shell. "--option=VALUE" keeps a name that starts with a dash from being an option. */}}
{{- $planFile := "/var/tmp/tidemark/plan.yaml" }}
{{- $common := list "--config=/etc/tidemark/tidemark.yml" "--set=state.path=" }}
{{- $plan := concat (list "plan" (print "--out=" $planFile)) $common }}
{{- range $option, $names := dict "tenant" $cleanup.tenants "namespace" $cleanup.namespaces "topic" $cleanup.topics "owner" $cleanup.owners }}
  {{- range $names }}{{ $plan = append $plan (printf "--%s=%s" $option .) }}{{ end }}
{{- end }}
{{- $apply := concat (list $planFile) $common (list "--audit-log=/var/lib/tidemark/cleanup.audit.jsonl" (print "--notice=" $cleanup.notice)) }}
{{- range $cleanup.groups }}{{ $apply = append $apply (print "--approve=" .) }}{{ end }}
{{- if not (kindIs "invalid" $cleanup.maxRemovals) }}
  {{- $apply = append $apply (printf "--max-removals=%d" (int64 $cleanup.maxRemovals)) }}
{{- end }}
{{- if not $cleanup.dryRun }}{{ $apply = concat $apply (list "--apply" "--yes") }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "tidemark.metadata" (dict "root" . "name" $name) | nindent 2 }}
data:
  tidemark.yml: |
    {{- toYaml $config | nindent 4 }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "tidemark.metadata" (dict "root" . "name" $name) | nindent 2 }}
spec:
  schedule: {{ quote $cleanup.schedule }}
  {{- with $cleanup.timeZone }}
  timeZone: {{ quote . }}
  {{- end }}
  suspend: {{ $cleanup.suspend | default false }}
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  jobTemplate:
    {{- $labels := merge (include "tidemark.cleanupLabels" . | fromYaml) (.Values.podLabels | default dict) (.Values.commonLabels | default dict) }}
    metadata:
      labels: {{ toJson $labels }}
    spec:
      # A failed run is not repeated. The next run continues its work.
      backoffLimit: 0
      activeDeadlineSeconds: {{ include "tidemark.baseUnits" $cleanup.timeout | float64 | mulf 0.001 | ceil | int64 }}
      template:
        metadata:
          labels: {{ toJson $labels }}
          {{- with $cleanup.podAnnotations }}
          annotations: {{ toJson . }}
          {{- end }}
        spec:
          restartPolicy: Never
          # Kubernetes replaces $(NAME) in an argument with a variable, and $$ with $.
          initContainers:
            - name: plan
              args: {{ toJson $plan | replace "$" "$$" }}
              terminationMessagePolicy: FallbackToLogsOnError
              {{- include "tidemark.container" $job | nindent 14 }}
                - name: plan
                  mountPath: /var/tmp/tidemark
          containers:
            - name: cleanup
              command: [tidemark-cleanup]
              args: {{ toJson $apply | replace "$" "$$" }}
              terminationMessagePolicy: FallbackToLogsOnError
              {{- include "tidemark.container" $job | nindent 14 }}
                - name: plan
                  mountPath: /var/tmp/tidemark
                - name: state
                  mountPath: /var/lib/tidemark
          {{- include "tidemark.pod" (merge (dict "configMap" $name "secretFiles" $files) $job) | nindent 10 }}
            - name: plan
              emptyDir: {}
            - name: state
              persistentVolumeClaim:
                claimName: {{ $cleanup.auditLogClaim | default (print "state-" $firstPod) | quote }}
{{- end }}
