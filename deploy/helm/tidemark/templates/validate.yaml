{{- /* Checks that values.schema.json cannot express. This template creates no object. */ -}}

{{- /* Fails if a URL is invalid, without printing it. Arguments: key, url, example, and path (true to allow a path). */ -}}
{{- define "tidemark.checkUrl" -}}
  {{- $origin := regexFind `^https?://([\w.-]+|\[[0-9a-fA-F:.]+\])(:[0-9]+)?` .url -}}
  {{- $port := regexFind ":[0-9]+$" $origin | trimPrefix ":" | default "80" | atoi -}}
  {{- if contains "@" .url -}}
    {{- fail (printf "%s must not contain a user name or password. Put credentials in a Secret." .key) -}}
  {{- else if not (and $origin (regexMatch (empty .path | ternary `^/?$` `^(/[^\s?#{}"]*)?$`) (trimPrefix $origin .url))) -}}
    {{- fail (printf "%s must be a URL of the form %s" .key .example) -}}
  {{- else if or (lt $port 1) (gt $port 65535) -}}
    {{- fail (printf "%s needs a port between 1 and 65535" .key) -}}
  {{- end -}}
{{- end -}}

{{- if eq (toString .Values.enabled) "false" -}}
  {{- fail "enabled is false, but the chart is being installed. Add `condition: tidemark.enabled` to the dependency in the parent's Chart.yaml." -}}
{{- end -}}
{{- $_ := required "pulsar.url is required, for example http://pulsar-broker:8080" .Values.pulsar.url -}}
{{- $_ := required "image.repository is required. Build and push the image as described in docs/kubernetes.md." .Values.image.repository -}}
{{- /* YAML reads 1.0 as 1 and 010 as 8. Only --set produces an int64, and it preserves the digits. */ -}}
{{- if kindIs "float64" .Values.image.tag -}}
  {{- fail `image.tag was read as a number, which can change it. Quote it, as in tag: "1.0", or use --set-string.` -}}
{{- end -}}
{{- if and .Values.shards (ne .Values.mode "sharded") -}}
  {{- fail (printf "shards has no effect with mode=%s. Set mode=sharded, or remove shards." .Values.mode) -}}
{{- end -}}
{{- if or (hasKey .Values "replicas") (hasKey .Values "replicaCount") -}}
  {{- fail "Remove replicas and replicaCount. Two replicas would count every subscription twice, and a restarted pod keeps its history. To divide the work, set mode=sharded. See docs/scale.md." -}}
{{- end -}}
{{- if regexMatch `^pulsar(\+ssl)?://` .Values.pulsar.url -}}
  {{- fail "pulsar.url must be the web service URL, for example http://pulsar-broker:8080 or https://pulsar-broker:8443" -}}
{{- end -}}
{{- $scheme := regexFind `^https?://` .Values.pulsar.url -}}
{{- /* The URL can list several hosts. A password can contain a comma, so a URL with "@" is checked as a whole. */ -}}
{{- range contains "@" .Values.pulsar.url | ternary (list .Values.pulsar.url) (splitList "," .Values.pulsar.url) -}}
  {{- include "tidemark.checkUrl" (dict "key" "pulsar.url" "url" (print $scheme (trimPrefix $scheme .)) "example" "http://pulsar-broker:8080") -}}
{{- end -}}
{{- range .Values.pulsar.bookies.urls -}}
  {{- include "tidemark.checkUrl" (dict "key" "pulsar.bookies.urls" "url" . "example" "http://bookie-0:8000") -}}
{{- end -}}
{{- $baseUrls := dict "pulsar.oauth2.issuerUrl" .Values.pulsar.oauth2.issuerUrl "rules.runbookBaseUrl" .Values.rules.runbookBaseUrl "web.externalUrl" .Values.web.externalUrl "config.restore.prometheus_url" (dig "restore" "prometheus_url" "" .Values.config) -}}
{{- range $key, $url := $baseUrls -}}
  {{- if $url -}}
    {{- include "tidemark.checkUrl" (dict "key" $key "url" $url "example" "https://HOST:PORT/PATH" "path" true) -}}
  {{- end -}}
{{- end -}}
{{- range $key, $url := dict "pulsar.proxyUrl" .Values.pulsar.proxyUrl "config.restore.proxy_url" (dig "restore" "proxy_url" "" .Values.config) -}}
  {{- if and $url (not (regexMatch `^(http|socks5h?)://[^@/\s]+/?$` (toString $url))) -}}
    {{- fail (printf "%s must be http://HOST:PORT or socks5://HOST:PORT, without credentials, because it is stored in a ConfigMap" $key) -}}
  {{- end -}}
{{- end -}}
{{- $matcher := `\s*\w+\s*(=|!=|=~|!~)\s*("(\\.|[^"\\])*"|'(\\.|[^'\\])*')\s*` -}}
{{- if and .Values.pulsar.prometheusSelector (not (regexMatch (printf `^\{?%s(,%s)*\}?$` $matcher $matcher) .Values.pulsar.prometheusSelector)) -}}
  {{- fail `pulsar.prometheusSelector must be label matchers with quoted values, such as env="prod"` -}}
{{- end -}}
{{- if and .Values.pulsar.caSecret.name (not .Values.pulsar.oauth2.keySecret.name) (hasPrefix "http://" .Values.pulsar.url) -}}
  {{- fail "pulsar.caSecret is set, but pulsar.url does not use TLS. Use an https:// URL." -}}
{{- end -}}
{{- if and .Values.pulsar.clientCertSecret.name (hasPrefix "http://" .Values.pulsar.url) -}}
  {{- fail "pulsar.clientCertSecret is set, but pulsar.url does not use TLS. Use an https:// URL." -}}
{{- end -}}

{{- if and .Values.pulsar.helmRelease (dig "restore" "prometheus_url" "" .Values.config) -}}
  {{- fail "Set only one of pulsar.helmRelease and config.restore.prometheus_url" -}}
{{- end -}}

{{- $oauth2 := .Values.pulsar.oauth2 -}}
{{- if and $oauth2.keySecret.name .Values.pulsar.tokenSecret.name -}}
  {{- fail "Set only one of pulsar.tokenSecret and pulsar.oauth2.keySecret" -}}
{{- end -}}
{{- if and (or $oauth2.issuerUrl $oauth2.audience $oauth2.scope) (not $oauth2.keySecret.name) -}}
  {{- fail "pulsar.oauth2 requires pulsar.oauth2.keySecret.name" -}}
{{- end -}}
{{- if and (or .Values.web.tlsSecret.name .Values.web.clientCaSecret.name) (not .Values.web.configSecret.name) -}}
  {{- fail "web.tlsSecret and web.clientCaSecret have no effect without web.configSecret. See docs/kubernetes.md#https-and-authentication." -}}
{{- end -}}
{{- if and .Values.web.tlsSecret.name (not .Values.monitoring.tlsConfig) (ne (include "tidemark.operator" .) "none") -}}
  {{- fail "web.tlsSecret is set, so scrapes need monitoring.tlsConfig. See docs/kubernetes.md#https-and-authentication." -}}
{{- end -}}

{{- /* Fails if an entry of a list has none of the keys in `selectors`. Arguments: key, entries and selectors. */ -}}
{{- define "tidemark.checkSelectors" -}}
  {{- range $index, $entry := .entries -}}
    {{- $hasSelector := false -}}
    {{- range $.selectors }}{{ if get $entry . }}{{ $hasSelector = true }}{{ end }}{{ end -}}
    {{- if not $hasSelector -}}
      {{- fail (printf "config.%s.%d selects nothing. Set at least one of: %s" $.key $index (join ", " $.selectors)) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- $selectors := list "namespace" "topic" "subscription" "group" -}}
{{- include "tidemark.checkSelectors" (dict "key" "silences" "entries" .Values.config.silences "selectors" (concat $selectors (list "rule" "cluster"))) -}}
{{- include "tidemark.checkSelectors" (dict "key" "owners" "entries" .Values.config.owners "selectors" (append $selectors "consumer")) -}}
{{- include "tidemark.checkSelectors" (dict "key" "detect.overrides" "entries" (.Values.config.detect).overrides "selectors" (append $selectors "cluster")) -}}

{{- if include "tidemark.hasCleanup" . -}}
  {{- $cleanup := .Values.cleanup -}}
  {{- if not $cleanup.groups -}}
    {{- fail "cleanup.enabled requires cleanup.groups, the groups that the CronJob may remove, such as [storefront-*]" -}}
  {{- end -}}
  {{- range list "notice" "timeout" -}}
    {{- if eq (include "tidemark.baseUnits" (get $cleanup .) | float64) 0.0 }}{{ fail (printf "cleanup.%s must be longer than 0" .) }}{{ end -}}
  {{- end -}}
  {{- if not (or .Values.persistence.enabled $cleanup.auditLogClaim) -}}
    {{- fail "The cleanup's audit log needs a persistent volume. Set persistence.enabled or cleanup.auditLogClaim." -}}
  {{- end -}}
  {{- if and $cleanup.pulsar.tokenSecret.name $cleanup.pulsar.oauth2KeySecret.name -}}
    {{- fail "Set only one of cleanup.pulsar.tokenSecret and cleanup.pulsar.oauth2KeySecret" -}}
  {{- end -}}
  {{- if and $cleanup.pulsar.clientCertSecret.name (hasPrefix "http://" .Values.pulsar.url) -}}
    {{- fail "cleanup.pulsar.clientCertSecret is set, but pulsar.url does not use TLS. Use an https:// URL." -}}
  {{- end -}}
  {{- $login := $cleanup.daemon -}}
  {{- if ne (empty $login.username) (empty $login.passwordSecret.name) -}}
    {{- fail "cleanup.daemon requires both username and passwordSecret.name" -}}
  {{- end -}}
  {{- $hasLogin := or $login.username $login.clientCertSecret.name ((.Values.config.daemon).auth) ((.Values.config.daemon).tls).cert_file -}}
  {{- if and .Values.web.configSecret.name (or .Values.monitoring.basicAuth .Values.web.clientCaSecret.name) (not $hasLogin) -}}
    {{- fail "Tidemark's port requires a login, so the cleanup needs one. Set cleanup.daemon.username and passwordSecret, or cleanup.daemon.clientCertSecret." -}}
  {{- end -}}
{{- end -}}

{{- $service := .Values.service -}}
{{- $portNames := list "tidemark" -}}
{{- range .Values.extraContainers -}}
  {{- range .ports -}}
    {{- $portNames = append $portNames .name -}}
  {{- end -}}
{{- end -}}
{{- if not (has $service.targetPort $portNames) -}}
  {{- fail `service.targetPort must be "tidemark" or the name of a port in extraContainers` -}}
{{- end -}}
{{- if and $service.nodePort (eq $service.type "ClusterIP") -}}
  {{- fail "service.nodePort requires service.type NodePort or LoadBalancer" -}}
{{- end -}}
{{- if and $service.nodePort (eq .Values.mode "sharded") -}}
  {{- fail "The Services of the shards cannot share one node port. Remove service.nodePort." -}}
{{- end -}}
{{- if and .Values.ingress.enabled (not .Values.ingress.hosts) -}}
  {{- fail "ingress.enabled requires a host, for example ingress.hosts[0].host=tidemark.example.com" -}}
{{- end -}}
{{- $pods := include "tidemark.replicas" . | int -}}
{{- range .Values.ingress.hosts -}}
  {{- if ge (int .shard) $pods -}}
    {{- fail (printf "The shard of %s in ingress.hosts must be below the number of pods, which is %d" .host $pods) -}}
  {{- end -}}
{{- end -}}

{{- $interval := include "tidemark.baseUnits" .Values.monitoring.interval | float64 -}}
{{- if or (lt $interval 1000.0) (gt $interval 120000.0) -}}
  {{- fail "monitoring.interval must be between 1s and 2m. The alert rules need at least two scrapes every five minutes." -}}
{{- end -}}
{{- $timeout := include "tidemark.baseUnits" (.Values.monitoring.scrapeTimeout | default 0) | float64 -}}
{{- if gt $timeout $interval -}}
  {{- fail "monitoring.scrapeTimeout must not exceed monitoring.interval. The operator would not scrape Tidemark." -}}
{{- end -}}

{{- $amounts := dict -}}
{{- range $key, $range := .Files.Get "files/ranges.yaml" | fromYaml -}}
  {{- $path := splitList "." $key -}}
  {{- $value := dig (first $path) (last $path) $range.default $.Values.config -}}
  {{- $amount := include "tidemark.baseUnits" $value | float64 -}}
  {{- if or (lt $amount (include "tidemark.baseUnits" $range.min | float64)) (gt $amount (include "tidemark.baseUnits" $range.max | float64)) -}}
    {{- fail (printf "config.%s must be between %v and %v, got %v" $key $range.min $range.max $value) -}}
  {{- end -}}
  {{- $_ := set $amounts $key $amount -}}
{{- end -}}

{{- $window := get $amounts "detect.disk_window" -}}
{{- $history := get $amounts "detect.disk_min_history" -}}
{{- if or (gt $history $window) (lt (mulf $history 20) $window) -}}
  {{- fail "config.detect.disk_min_history must be between 5% and 100% of config.detect.disk_window" -}}
{{- end -}}

{{- $auth := dig "restore" "auth" dict .Values.config -}}
{{- $tls := dig "restore" "tls" dict .Values.config -}}
{{- if and $auth.basic (or $auth.token_file (ne (len $auth.basic) 2)) -}}
  {{- fail "config.restore.auth requires either token_file, or both basic.user and basic.password_file" -}}
{{- end -}}
{{- if ne (empty $tls.cert_file) (empty $tls.key_file) -}}
  {{- fail "config.restore.tls requires both cert_file and key_file for a client certificate" -}}
{{- end -}}
{{- $paths := dict "auth.token_file" $auth.token_file "auth.basic.password_file" (dig "basic" "password_file" "" $auth) "tls.ca_file" $tls.ca_file "tls.cert_file" $tls.cert_file "tls.key_file" $tls.key_file -}}
{{- range $key, $path := $paths -}}
  {{- if and $path (not (regexMatch `^/[^[:cntrl:]]+$` $path)) -}}
    {{- fail (printf "config.restore.%s must be the absolute path of a file. Mount the file with extraVolumes and extraVolumeMounts." $key) -}}
  {{- end -}}
{{- end -}}
