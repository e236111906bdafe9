# For a parent chart whose dependency has `condition: tidemark.enabled`.
# enabled: true

# global:
#   # Replaces the registry in image.repository, for example with a mirror.
#   imageRegistry: mirror.example.com
#   # Added to imagePullSecrets.
#   imagePullSecrets: [mirror]

image:
  # Required. No image is published; docs/kubernetes.md shows how to build and push one.
  repository: ""
  # Defaults to the chart's appVersion. Quote a tag such as "1.0". To pin a digest, use TAG@sha256:DIGEST.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

pulsar:
  # Required. Admin URL of the broker service, for example http://pulsar-broker:8080.
  url: ""
  # Value of the pulsar_cluster label, by default read from Pulsar. Set it to keep the history when the URL changes.
  clusterName: ""
  # Name of the official Pulsar chart's release in this namespace. If set, Tidemark reads history from its VictoriaMetrics.
  helmRelease: ""
  # Label matchers, such as kubernetes_namespace="pulsar", that select this cluster at config.restore.prometheus_url.
  # Needed only if that Prometheus has several Pulsar clusters with the same name.
  prometheusSelector: ""
  # Monitors only this tenant. Required with a tenant admin's credentials.
  tenant: ""
  # The lists `include` and `exclude`, with regular expressions for the whole tenant/namespace.
  namespaces: {}
  # HTTP or SOCKS5 proxy for the brokers, the bookies and the OAuth2 issuer, without credentials.
  proxyUrl: ""
  # Hosts of advertised listeners that may receive the credentials, as HOST or *.DOMAIN. Needed only if an error asks for them.
  brokerHosts: []
  # Existing Secret with a superuser or tenant admin token. A rotated token is used without a restart.
  tokenSecret:
    name: ""
    key: TOKEN
  # OAuth2 client credentials, as an alternative to a token.
  oauth2:
    # Existing Secret with Pulsar's key file: JSON with client_id, client_secret and issuer_url.
    keySecret:
      name: ""
      key: key.json
    # Overrides the URL in the key file. The issuer's certificate must be from a public CA or from caSecret.
    issuerUrl: ""
    audience: ""
    scope: ""
  # Existing Secret with the CA certificate of the brokers. Only this key is mounted.
  caSecret:
    name: ""
    key: ca.crt
  # Existing Secret of type kubernetes.io/tls with a client certificate for mutual TLS.
  clientCertSecret:
    name: ""
  bookies:
    metricsPort: 8000
    # HTTP URLs of the bookies. If empty, they are discovered through the brokers.
    urls: []

# TLS and authentication for Tidemark's own port; see docs/kubernetes.md#https-and-authentication. Changes to these Secrets need no restart.
web:
  # URL at which people open the web UI. Alerts and dashboards link to it.
  # With mode: single, it defaults to the first Ingress host. Without a URL, alerts have no ui_url.
  externalUrl: ""
  # Existing Secret with a Prometheus web configuration file.
  configSecret:
    name: ""
    key: web.yml
  # Existing Secret of type kubernetes.io/tls. The web configuration refers to its files as tls.crt and tls.key.
  tlsSecret:
    name: ""
  # Existing Secret with the CA of the client certificates. The web configuration refers to it as client-ca.crt.
  clientCaSecret:
    name: ""
    key: ca.crt

# The Service tidemark-web, for the web UI and the API. With shards, there is one per pod: tidemark-web-0, tidemark-web-1 and so on.
service:
  type: ClusterIP
  port: 10920
  # Name of the pod's port. To put a login proxy in front of Tidemark, name a port of extraContainers.
  targetPort: tidemark
  # If 0, Kubernetes chooses the node port.
  nodePort: 0
  loadBalancerSourceRanges: []
  annotations: {}

# Set up authentication before you enable the Ingress; see docs/kubernetes.md.
ingress:
  enabled: false
  className: ""
  # With web.tlsSecret, add the annotation that makes your Ingress controller connect to Tidemark with HTTPS.
  annotations: {}
  hosts: []
  # - host: tidemark.example.com
  #   # Optional. For any other path than /, the Ingress controller must remove the prefix.
  #   paths: [{path: /, pathType: Prefix}]
  #   # Optional. With shards, each host shows the namespaces of one shard.
  #   shard: 0
  tls: []
  # - secretName: tidemark-ingress-tls
  #   hosts: [tidemark.example.com]

# single:  one pod monitors the whole cluster.
# sharded: several pods divide the namespaces between them.
# Two replicas of one instance are not supported, and a restart keeps the history. See docs/scale.md.
mode: single
# Number of pods. Requires mode: sharded, where the default is 3.
# shards: 3

# Any key of docs/reference/configuration.md except clusters, listen, web and state.
# The running pod reloads changed silences, owners and thresholds. A key that needs a restart replaces the pod.
config:
  # Recommended: read history from the Prometheus that scrapes Pulsar. With the official Pulsar chart, set
  # pulsar.helmRelease instead.
  # restore:
  #   prometheus_url: http://prometheus:9090

  # Enough for about 140,000 topics with three subscriptions each. Keep memory.max_bytes at 80% of
  # resources.limits.memory. See docs/scale.md.
  memory:
    max_bytes: 800MiB

resources:
  requests:
    cpu: 50m
    memory: 256Mi
  limits:
    memory: 1Gi

# Each pod saves its history on a volume that survives `helm uninstall`. An upgrade cannot change these values.
persistence:
  enabled: true
  size: 1Gi
  # If empty, the default storage class is used.
  storageClass: ""

# A CronJob that announces the listed groups, and removes them with their unread messages once the notice period has passed.
# See docs/kubernetes-cleanup.md.
cleanup:
  enabled: false
  # Required. Values for `tidemark-cleanup --approve`: groups as a scan prints them, such as storefront-*, or exact names.
  groups: []
  # Limit the cleanup like the options of `tidemark plan`. If all four are empty, it covers the whole cluster.
  tenants: []
  namespaces: []
  topics: []
  owners: []
  # Time between the announcement and the removal.
  notice: 30d
  # If more subscriptions are due, the job fails and changes nothing. There is no limit by default.
  # maxRemovals: 1000
  # Only log what a run would announce and remove.
  dryRun: false
  schedule: "0 3 * * *"
  # Such as Europe/Berlin. If empty, the time zone of the Kubernetes controller manager applies.
  timeZone: ""
  suspend: false
  # Kubernetes stops a job that has not finished after this time.
  timeout: 6h
  # Existing Secrets with credentials of a superuser or tenant admin, which only the job gets.
  # If all three are empty, the job uses the daemon's credentials.
  pulsar:
    tokenSecret:
      name: ""
      key: TOKEN
    # Used with the issuer, audience and scope in pulsar.oauth2.
    oauth2KeySecret:
      name: ""
      key: key.json
    clientCertSecret:
      name: ""
  # The job's login for Tidemark's own port. Needed only with web.configSecret.
  daemon:
    username: ""
    passwordSecret:
      name: ""
      key: password
    # Existing Secret of type kubernetes.io/tls.
    clientCertSecret:
      name: ""
    # The CA of the port's certificate. The name defaults to that of web.tlsSecret.
    caSecret:
      name: ""
      key: ca.crt
  # Existing PersistentVolumeClaim for the audit log. If empty, the job uses the volume of the first pod, and runs on that pod's node.
  auditLogClaim: ""
  # If empty, the job has the daemon's `resources` and config.memory.max_bytes. Raise both if it reads the topics of several shards.
  resources: {}
  maxMemory: ""
  # The job's pods get these instead of the top-level podAnnotations.
  podAnnotations: {}

monitoring:
  # prometheus:      create a PodMonitor and a PrometheusRule.
  # victoriametrics: create a VMPodScrape and a VMRule.
  # auto:            use the operator whose CRDs are installed, or VictoriaMetrics if both are.
  # none:            create no scrape or rule objects.
  operator: auto
  # Scrape interval, at most 2m.
  interval: 30s
  # At most the interval. If empty, the operator's default applies.
  scrapeTimeout: ""
  # Relabeling of the targets and of the samples, in the format of a PodMonitor endpoint, also for VictoriaMetrics.
  # The alerts, the dashboards and config.restore need Tidemark's own metrics and labels unchanged.
  relabelings: []
  metricRelabelings: []
  # Labels for the scrape and rule objects. kube-prometheus-stack selects them by `release: ITS_RELEASE_NAME`.
  labels: {}
  # Credentials for scraping a protected port, in the format of a PodMonitor endpoint. A tlsConfig selects HTTPS.
  basicAuth: {}
  tlsConfig: {}

# Rules and dashboards cover all Pulsar clusters. If several releases share a Prometheus, enable them in only one.
rules:
  enabled: true
  # URL at which you publish docs/runbooks. If empty, alerts name the file in a `runbook` annotation and have no runbook_url.
  runbookBaseUrl: ""
  # Alerts to leave out, for example {TidemarkReadCacheThrash: true}.
  disabled: {}
  # Labels for every alert, for routing in Alertmanager. For example {team: streaming}.
  additionalRuleLabels: {}
  # Minimum size, such as 1GiB, for TidemarkSubscriptionAbandoned. A group's size includes its owner's smaller groups.
  abandonedMinBytes: 50000000
dashboards:
  enabled: true
  # Labels and annotations of the ConfigMap, for Grafana's dashboard sidecar.
  labels:
    grafana_dashboard: "1"
  annotations: {}

networkPolicy:
  enabled: false
  # Peers that may read the metrics, API and web page. The default is every pod in the same namespace.
  # Add Prometheus and the Ingress controller if they run in other namespaces.
  ingressFrom:
    - podSelector: {}
  # Egress rules, which must allow DNS, all brokers and bookies, the OAuth2 issuer and the server with the history. If empty, egress is unrestricted.
  egress: []

# These defaults satisfy the `restricted` Pod Security profile.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

serviceAccount:
  create: true
  # Defaults to the name of the StatefulSet, or to "default" if create is false.
  name: ""
  annotations: {}
  # Tidemark does not use the Kubernetes API. Enable this only for a container in extraContainers.
  automountServiceAccountToken: false

# Replaces "tidemark" in the names of the objects and in the label app.kubernetes.io/name. An upgrade cannot change it.
nameOverride: ""
# Replaces the base name of the objects.
fullnameOverride: ""
# Labels for the pods and for every object of the chart. They cannot replace the chart's own labels.
commonLabels: {}
podLabels: {}
podAnnotations: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []
affinity: {}
# Additional volumes, for example with the credentials for config.restore.
extraVolumes: []
extraVolumeMounts: []
# Environment variables of the Tidemark container, in the format of a container's env.
extraEnv: []
# Additional containers in each Tidemark pod, such as a login proxy.
extraContainers: []
# Additional objects, such as an ExternalSecret, as maps or strings. Each is a template, which can use {{ .Release.Name }}.
extraManifests: []
