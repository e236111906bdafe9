# Tidemark beside a broker, in the same pod: it reads http://localhost:8080 and needs no way into the cluster from outside.
# The parts of the broker that matter here are shown; add the container `tidemark` and the volumes to your own StatefulSet.
#
# Mode sidecar: each one judges only what its own broker has loaded, so it runs in every broker's pod and nothing counts twice. Unloaded
# topics, bookies and policies are for one more daemon, beside-sidecars.yaml. A topic that moves takes its age along through Prometheus.
apiVersion: v1
kind: ConfigMap
metadata:
  name: tidemark
  labels: {app.kubernetes.io/name: tidemark}
data:
  tidemark.yml: |
    clusters:
      - url: http://localhost:8080
        mode: sidecar
        name: blue                                      # the label pulsar_cluster of its metrics
        auth: {token_file: /run/secrets/tidemark/token} # leave out where the brokers ask for none
    state: {path: /var/lib/tidemark}                    # what is remembered outlives the container
    history: {max_bytes: 64MiB}                         # of the container's memory, and ...
    poll: {max_tracked_objects: 90000}                            # ... some 5 kB for each topic and subscription: raise it together with the limit below
    restore: {prometheus_url: "http://prometheus:9090"} # ages of topics that another broker had until now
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
  selector: {app.kubernetes.io/name: pulsar-broker}
  ports:
    - {name: tidemark, port: 10920, targetPort: tidemark}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: pulsar-broker
  labels: {app.kubernetes.io/name: pulsar-broker}
spec:
  serviceName: pulsar-broker
  replicas: 3
  selector:
    matchLabels: {app.kubernetes.io/name: pulsar-broker}
  template:
    metadata:
      labels: {app.kubernetes.io/name: pulsar-broker}
      annotations: # for a Prometheus that finds its targets by them; with the Prometheus operator use a PodMonitor on the port `tidemark`
        prometheus.io/scrape: "true"
        prometheus.io/port: "10920"
        prometheus.io/path: /metrics
    spec:
      containers:
        - name: broker # yours; nothing in it changes
          image: apachepulsar/pulsar:4.0.7
          command: [bin/pulsar, broker]
          ports:
            - {name: http, containerPort: 8080}
            - {name: pulsar, containerPort: 6650}

        - name: tidemark
          image: tidemark:0.1.0 # built from the Dockerfile
          args: [serve, --config, /etc/tidemark/tidemark.yml]
          ports:
            - {name: tidemark, containerPort: 10920}
          # No readinessProbe here, on purpose: a sidecar that is not ready takes the whole pod out of its Services, the broker
          # with it. Startup waits for /-/healthy, and whether there is a fresh picture (/-/ready) is the alert TidemarkSnapshotStale.
          startupProbe:
            httpGet: {path: /-/healthy, port: tidemark}
            periodSeconds: 2
            failureThreshold: 30
          livenessProbe:
            httpGet: {path: /-/healthy, port: tidemark}
            periodSeconds: 30
            timeoutSeconds: 5
            failureThreshold: 4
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
            - {name: tidemark-config, mountPath: /etc/tidemark, readOnly: true}
            - {name: tidemark-token, mountPath: /run/secrets/tidemark, readOnly: true}
            - {name: tidemark-state, mountPath: /var/lib/tidemark}
      volumes:
        - name: tidemark-config
          configMap: {name: tidemark}
        - name: tidemark-token
          secret: {secretName: tidemark}
        - name: tidemark-state
          emptyDir: {} # outlives the container; with a claim of your volumeClaimTemplates instead it outlives the pod, too
