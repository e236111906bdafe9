{{- define "tidemark.name" -}}
{{ .Values.nameOverride | default "tidemark" }}
{{- end }}

{{/* Base name of all objects. A StatefulSet with a name above 52 characters cannot create pods. */}}
{{- define "tidemark.fullname" -}}
{{- $app := include "tidemark.name" . -}}
{{- $name := contains $app .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $app) -}}
{{- .Values.fullnameOverride | default $name | trunc 52 | trimSuffix "-" -}}
{{- end }}

{{/* Selects all pods of the release, including the test pod and the cleanup's pods. */}}
{{- define "tidemark.releaseLabels" -}}
app.kubernetes.io/name: {{ include "tidemark.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Selects the pods of the StatefulSet. */}}
{{- define "tidemark.selectorLabels" -}}
{{ include "tidemark.releaseLabels" . }}
app.kubernetes.io/component: server
{{- end }}

{{/* Selects the pods of the CronJob. */}}
{{- define "tidemark.cleanupLabels" -}}
{{ include "tidemark.releaseLabels" . }}
app.kubernetes.io/component: cleanup
{{- end }}

{{/* Not empty if the CronJob is enabled. After `helm upgrade --reuse-values`, the whole section can be missing. */}}
{{- define "tidemark.hasCleanup" -}}
{{ if (.Values.cleanup).enabled }}true{{ end }}
{{- end }}

{{/* Default labels of every object. */}}
{{- define "tidemark.labels" -}}
{{ include "tidemark.releaseLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: tidemark-{{ .Chart.Version | replace "+" "_" | trunc 54 }}
{{- end }}

{{/* Object metadata. Arguments: root, and optionally name, suffix (of the name), labels and annotations. */}}
{{- define "tidemark.metadata" -}}
name: {{ .name | default (include "tidemark.fullname" .root) }}{{ .suffix }}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- merge (dict) (.labels | default dict) (include "tidemark.labels" .root | fromYaml) (.root.Values.commonLabels | default dict) | toYaml | nindent 2 }}
{{- with .annotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The service account of all pods. */}}
{{- define "tidemark.serviceAccountName" -}}
{{ .Values.serviceAccount.name | default (.Values.serviceAccount.create | ternary (include "tidemark.fullname" .) "default") }}
{{- end }}

{{/* The value of monitoring.operator with "auto" resolved. */}}
{{- define "tidemark.operator" -}}
{{- if ne .Values.monitoring.operator "auto" }}{{ .Values.monitoring.operator }}
{{- else if .Capabilities.APIVersions.Has "operator.victoriametrics.com/v1beta1/VMPodScrape" }}victoriametrics
{{- else if .Capabilities.APIVersions.Has "monitoring.coreos.com/v1/PodMonitor" }}prometheus
{{- else }}none
{{- end }}
{{- end }}

{{/* The number of server pods, which is also the number of shards. */}}
{{- define "tidemark.replicas" -}}
{{ eq .Values.mode "sharded" | ternary (.Values.shards | default 3) 1 }}
{{- end }}

{{/* The name of the Service for the web UI of one pod. Arguments: root and shard. */}}
{{- define "tidemark.webServiceName" -}}
{{ include "tidemark.fullname" .root }}-web{{ if eq .root.Values.mode "sharded" }}-{{ .shard | default 0 }}{{ end }}
{{- end }}

{{/*
The URL of an entry of ingress.hosts, without a trailing slash. Arguments: root and entry.
Empty if the host is a wildcard or the path is a regular expression.
*/}}
{{- define "tidemark.ingressUrl" -}}
{{- $host := .entry.host }}
{{- $wildcard := regexReplaceAll "^[^.]+" $host "*" }}
{{- $scheme := "http" }}
{{- range .root.Values.ingress.tls }}
  {{- if or (empty .hosts) (has $host .hosts) (has $wildcard .hosts) }}{{ $scheme = "https" }}{{ end }}
{{- end }}
{{- $address := $host }}
{{- with .entry.paths }}{{ $address = print $host (first .).path }}{{ end }}
{{- if regexMatch `^[\w./-]+$` $address }}{{ $scheme }}://{{ trimSuffix "/" $address }}{{ end }}
{{- end }}

{{/*
The URL of the web UI for links, without a trailing slash. Empty if it is unknown.
The Ingress is used only in single mode, because no shard can show every finding.
*/}}
{{- define "tidemark.uiUrl" -}}
{{- if .Values.web.externalUrl }}{{ trimSuffix "/" .Values.web.externalUrl }}
{{- else if and .Values.ingress.enabled .Values.ingress.hosts (eq .Values.mode "single") }}
  {{- include "tidemark.ingressUrl" (dict "root" . "entry" (first .Values.ingress.hosts)) }}
{{- end }}
{{- end }}

{{/* The content of tidemark.yml. */}}
{{- define "tidemark.config" -}}
{{- $values := .Values -}}
clusters:
  - url: {{ $values.pulsar.url | quote }}
    {{- if eq $values.mode "sharded" }}
    shards: {{ include "tidemark.replicas" . }}
    {{- end }}
    {{- with $values.pulsar.proxyUrl }}
    proxy_url: {{ quote . }}
    {{- end }}
    {{- with $values.pulsar.brokerHosts }}
    broker_hosts: {{ toJson . }}
    {{- end }}
    bookies:
      metrics_port: {{ $values.pulsar.bookies.metricsPort }}
      {{- with $values.pulsar.bookies.urls }}
      urls: {{ toJson . }}
      {{- end }}
    {{- if or $values.pulsar.caSecret.name $values.pulsar.clientCertSecret.name }}
    tls:
      {{- if $values.pulsar.caSecret.name }}
      ca_file: /etc/tidemark/ca.crt
      {{- end }}
      {{- if $values.pulsar.clientCertSecret.name }}
      cert_file: /etc/tidemark/pulsar-tls.crt
      key_file: /etc/tidemark/pulsar-tls.key
      {{- end }}
    {{- end }}
    {{- with $values.pulsar.tenant }}
    tenant: {{ quote . }}
    {{- end }}
    {{- with $values.pulsar.namespaces }}
    namespaces: {{ toJson . }}
    {{- end }}
    {{- with $values.pulsar.prometheusSelector }}
    prometheus_selector: {{ quote . }}
    {{- end }}
    {{- with $values.pulsar.clusterName }}
    name: {{ quote . }}
    {{- end }}
    {{- if $values.pulsar.tokenSecret.name }}
    auth:
      token_file: /etc/tidemark/token
    {{- else if $values.pulsar.oauth2.keySecret.name }}
    auth:
      oauth2:
        key_file: /etc/tidemark/oauth2.json
        {{- range $key, $name := dict "issuer_url" "issuerUrl" "audience" "audience" "scope" "scope" }}
        {{- with get $values.pulsar.oauth2 $name }}
        {{ $key }}: {{ quote . }}
        {{- end }}
        {{- end }}
        {{- if $values.pulsar.caSecret.name }}
        ca_file: /etc/tidemark/ca.crt
        {{- end }}
    {{- end }}
web:
  {{- if $values.web.configSecret.name }}
  config_file: /etc/tidemark/web.yml
  {{- end }}
  probe_listen: 0.0.0.0:10921
{{- $own := dict "state" (dict "path" "/var/lib/tidemark") }}
{{- if $values.pulsar.helmRelease }}
  {{- $_ := set $own "restore" (dict "prometheus_url" (printf "http://%s-history:8428" (include "tidemark.fullname" .))) }}
{{- end }}
{{ merge $own (deepCopy $values.config) | toYaml }}
{{- end }}

{{/*
One line for each value of a configuration whose change needs a restart.
Arguments: value, key (such as clusters[].url, empty at the top), and prefixes (of the keys that a reload applies).
*/}}
{{- define "tidemark.restartValues" -}}
{{- $at := . }}
{{- if kindIs "map" .value }}
  {{- range $name, $child := .value }}
    {{- $key := empty $at.key | ternary $name (print $at.key "." $name) }}
    {{- include "tidemark.restartValues" (dict "value" $child "key" $key "prefixes" $at.prefixes) }}
  {{- end }}
{{- else if kindIs "slice" .value }}
  {{- range $index, $child := .value }}
    {{- with include "tidemark.restartValues" (dict "value" $child "key" (print $at.key "[]") "prefixes" $at.prefixes) }}{{ $index }}: {{ . }}{{ end }}
  {{- end }}
{{- else if not (kindIs "invalid" .value) }}
  {{- $isReloadable := false }}
  {{- range .prefixes }}{{ if hasPrefix . $at.key }}{{ $isReloadable = true }}{{ end }}{{ end }}
  {{- if not $isReloadable }}{{ printf "%s=%s\n" .key (toJson .value) }}{{ end }}
{{- end }}
{{- end }}

{{/* The URLs of all server pods, separated by commas. Arguments: root and scheme. */}}
{{- define "tidemark.daemonUrls" -}}
{{- $name := include "tidemark.fullname" .root }}
{{- if eq .root.Values.mode "sharded" }}
  {{- range $shard := until (include "tidemark.replicas" .root | int) }}
    {{- if $shard }},{{ end }}{{ $.scheme }}://{{ $name }}-{{ $shard }}.{{ $name }}:10920
  {{- end }}
{{- else }}{{ .scheme }}://{{ $name }}:10920
{{- end }}
{{- end }}

{{/* Not empty if extraEnv names the daemons. */}}
{{- define "tidemark.hasOwnDaemonEnv" -}}
{{ range .Values.extraEnv }}{{ if eq .name "TIDEMARK_DAEMON" }}true{{ end }}{{ end }}
{{- end }}

{{/*
The variable that makes the commands in a shard's pod ask all shards. A protected port needs a login that the pod does not have.
*/}}
{{- define "tidemark.daemonEnv" -}}
{{- if and (eq .Values.mode "sharded") (not .Values.web.configSecret.name) (not (include "tidemark.hasOwnDaemonEnv" .)) }}
- name: TIDEMARK_DAEMON
  value: {{ include "tidemark.daemonUrls" (dict "root" . "scheme" "http") | quote }}
{{- end }}
{{- end }}

{{/* image.repository in global.imageRegistry. As in Docker, a first part with a dot or a port is a registry, and so is localhost. */}}
{{- define "tidemark.imageRepository" -}}
{{- with (.Values.global).imageRegistry }}
  {{- trimSuffix "/" . }}/{{ regexReplaceAll `^([^/]*[.:][^/]*|localhost)/` $.Values.image.repository "" }}
{{- else }}{{ .Values.image.repository }}
{{- end }}
{{- end }}

{{/* Container fields shared by all pods. Ends with volumeMounts, so that callers can append to it. */}}
{{- define "tidemark.container" -}}
image: "{{ include "tidemark.imageRepository" . }}:{{ .Values.image.tag | toString | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{ pick .Values "resources" "securityContext" | toYaml }}
{{- with concat (include "tidemark.daemonEnv" . | fromYamlArray) (.Values.extraEnv | default list) }}
env:
  {{- toYaml . | nindent 2 }}
{{- end }}
volumeMounts:
  - name: config
    mountPath: /etc/tidemark
    readOnly: true
  {{- with .Values.extraVolumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{/*
Pod fields shared by all pods. Ends with volumes, so that callers can append to it.
The context can also have configMap (a name), and secretFiles (more files in /etc/tidemark, as {PATH: {name, key}}).
*/}}
{{- define "tidemark.pod" -}}
serviceAccountName: {{ include "tidemark.serviceAccountName" . | quote }}
automountServiceAccountToken: {{ .Values.serviceAccount.automountServiceAccountToken | default false }}
enableServiceLinks: false
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- $pullSecrets := .Values.imagePullSecrets | default list }}
{{- range (.Values.global).imagePullSecrets }}
  {{- $pullSecrets = append $pullSecrets (kindIs "string" . | ternary (dict "name" .) .) }}
{{- end }}
{{- with $pullSecrets }}
imagePullSecrets: {{ uniq . | toJson }}
{{- end }}
{{- range $key, $value := pick .Values "priorityClassName" "nodeSelector" "tolerations" "affinity" }}
{{- if $value }}
{{ dict $key $value | toYaml }}
{{- end }}
{{- end }}
volumes:
  - name: config
    projected:
      sources:
        - configMap:
            name: {{ .configMap | default (include "tidemark.fullname" .) }}
        {{- $web := .Values.web }}
        {{- $files := dict "token" .Values.pulsar.tokenSecret "ca.crt" .Values.pulsar.caSecret "oauth2.json" .Values.pulsar.oauth2.keySecret "web.yml" $web.configSecret "client-ca.crt" $web.clientCaSecret }}
        {{- range list "tls.crt" "tls.key" }}
        {{- $_ := set $files . (dict "name" $web.tlsSecret.name "key" .) }}
        {{- $_ := set $files (print "pulsar-" .) (dict "name" $.Values.pulsar.clientCertSecret.name "key" .) }}
        {{- end }}
        {{- range $path, $secret := merge $files (.secretFiles | default dict) }}
        {{- if $secret.name }}
        - secret:
            name: {{ quote $secret.name }}
            items:
              - key: {{ quote $secret.key }}
                path: {{ $path }}
        {{- end }}
        {{- end }}
  {{- with .Values.extraVolumes }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{- /* Converts a duration to milliseconds, or a size to bytes. */ -}}
{{- define "tidemark.baseUnits" -}}
  {{- $factors := dict "ms" 1 "s" 1000 "m" 60000 "h" 3600000 "d" 86400000 "w" 604800000 "" 1 "B" 1 "kB" 1000 -}}
  {{- $decimal := 1 -}}
  {{- $binary := 1 -}}
  {{- range list "K" "M" "G" "T" "P" -}}
    {{- $decimal = mul $decimal 1000 -}}
    {{- $binary = mul $binary 1024 -}}
    {{- $factors = merge $factors (dict (print . "B") $decimal (print . "iB") $binary . $binary) -}}
  {{- end -}}
  {{- $total := 0 -}}
  {{- range regexFindAll "-?[0-9.]+[A-Za-z]*" (toJson . | nospace) -1 -}}
    {{- $number := regexFind "-?[0-9.]+" . -}}
    {{- $total = addf $total (mulf $number (get $factors (trimPrefix $number .))) -}}
  {{- end -}}
  {{- $total -}}
{{- end -}}
