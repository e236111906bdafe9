# Tidemark in three pods that split a large cluster by its namespaces; docs/scale.md says when that is the right way. Each pod's ordinal is its shard. The
# pods must reach every broker's web port, not only the service before them. To have more or fewer of them change `shards` and `replicas` together.
apiVersion: v1
kind: ConfigMap
metadata:
  name: tidemark
  labels: {app.kubernetes.io/name: tidemark}
data:
  tidemark.yml: |
    clusters:
      - url: http://pulsar-broker:8080                  # any broker, or a service before them
        name: blue                                      # the label pulsar_cluster of its metrics
        shards: 3                                       # as many as there are replicas
        auth: {token_file: /run/secrets/tidemark/token} # leave out where the brokers ask for none
    state: {path: /var/lib/tidemark}                    # what is remembered outlives the pod
    history: {max_bytes: 64MiB}                         # of the container's memory, and ...
    poll: {max_tracked_objects: 90000}                            # ... some 5 kB for each topic and subscription: raise it together with the limit below
    restore: {prometheus_url: "http://prometheus:9090"} # ages of what moves here when the number of shards changes
---
# The token's file is read again when the Secret changes; no restart is needed.
apiVersion: v1
kind: Secret
metadata:
  name: tidemark
  labels: {app.kubernetes.io/name: tidemark}
stringData:
  token: REPLACE-ME
---
apiVersion: v1
kind: Service
metadata:
  name: tidemark
  labels: {app.kubernetes.io/name: tidemark}
spec:
  clusterIP: None # each pod has a part, so none answers for the others
  selector: {app.kubernetes.io/name: tidemark}
  ports:
    - {name: tidemark, port: 10920, targetPort: tidemark}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: tidemark
  labels: {app.kubernetes.io/name: tidemark}
spec:
  serviceName: tidemark
  replicas: 3
  podManagementPolicy: Parallel # they wait for nobody
  selector:
    matchLabels: {app.kubernetes.io/name: tidemark}
  template:
    metadata:
      labels: {app.kubernetes.io/name: tidemark}
      annotations: # for a Prometheus that finds its targets by them; with the Prometheus operator use a PodMonitor on the port `tidemark`
        prometheus.io/scrape: "true"
        prometheus.io/port: "10920"
        prometheus.io/path: /metrics
    spec:
      automountServiceAccountToken: false
      securityContext: {fsGroup: 10001} # the volume is the daemon's to write
      containers:
        - name: tidemark
          image: tidemark:0.1.0 # built from the Dockerfile
          args: [serve, --config, /etc/tidemark/tidemark.yml]
          ports:
            - {name: tidemark, containerPort: 10920}
          livenessProbe:
            httpGet: {path: /-/healthy, port: tidemark}
            periodSeconds: 30
            timeoutSeconds: 5
            failureThreshold: 4
          readinessProbe: # from the first poll that ended: before it there is nothing to scrape
            httpGet: {path: /-/ready, port: tidemark}
            periodSeconds: 10
          resources:
            requests: {cpu: 50m, memory: 64Mi}
            limits: {memory: 512Mi} # grows with the number of topics and subscriptions, not with the size of the brokers' answers
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
          volumeMounts:
            - {name: config, mountPath: /etc/tidemark, readOnly: true}
            - {name: token, mountPath: /run/secrets/tidemark, readOnly: true}
            - {name: state, mountPath: /var/lib/tidemark}
      volumes:
        - name: config
          configMap: {name: tidemark}
        - name: token
          secret: {secretName: tidemark}
  volumeClaimTemplates:
    - metadata:
        name: state
        labels: {app.kubernetes.io/name: tidemark}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi} # docs/adr/0005-state.md has figures
