# Pulsar standalone with Tidemark in the same pod, each with a volume. Copy it and set Tidemark's image. See docs/kubernetes.md.
# Pulsar standalone exports no disk metrics, so there are no disk findings.
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: tidemark
data:
  tidemark.yml: |
    clusters:
      - name: standalone
        url: http://localhost:8080
    web:
      probe_listen: 0.0.0.0:10921
    memory:
      max_bytes: 192MiB
    state:
      path: /var/lib/tidemark
---
apiVersion: v1
kind: Service
metadata:
  name: pulsar
spec:
  clusterIP: None
  # If Tidemark fails, the pod is not ready. Clients must still reach Pulsar.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: pulsar-standalone
  ports:
    - {name: pulsar, port: 6650}
    - {name: http, port: 8080}
    - {name: tidemark, port: 10920}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: pulsar
spec:
  serviceName: pulsar
  replicas: 1
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: pulsar-standalone
  template:
    metadata:
      labels:
        app.kubernetes.io/name: pulsar-standalone
      annotations:
        prometheus.io/port: "10920"
        prometheus.io/scrape: "true"
    spec:
      # Tidemark is not an init container, so Pulsar also starts if Tidemark's image cannot be pulled.
      containers:
        - name: pulsar
          image: apachepulsar/pulsar:4.0.7
          command: [sh, -c, 'exec bin/pulsar standalone --advertised-address "$(hostname -f)" --no-functions-worker --no-stream-storage']
          env:
            - {name: PULSAR_MEM, value: -Xms256m -Xmx512m -XX:MaxDirectMemorySize=512m}
            - {name: PULSAR_STANDALONE_USE_ZOOKEEPER, value: "1"}
          ports:
            - {name: pulsar, containerPort: 6650}
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /admin/v2/brokers/ready, port: http}
            timeoutSeconds: 5
          resources:
            requests: {cpu: 500m, memory: 1536Mi}
          securityContext:
            runAsUser: 10000
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /pulsar/data}
        - name: tidemark
          image: registry.example.com/tidemark:1.2.0
          args: [serve, --config, /etc/tidemark/tidemark.yml]
          workingDir: /var/lib/tidemark
          ports:
            - {name: tidemark, containerPort: 10920}
            - {name: probes, containerPort: 10921}
          livenessProbe:
            httpGet: {path: /-/healthy, port: probes}
            periodSeconds: 30
            timeoutSeconds: 5
            failureThreshold: 4
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: {cpu: 50m, memory: 256Mi}
            limits: {memory: 256Mi}
          securityContext:
            runAsUser: 10001
            runAsGroup: 10001
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /etc/tidemark, readOnly: true}
            - {name: state, mountPath: /var/lib/tidemark}
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      volumes:
        # The ConfigMap is optional because a missing one would otherwise prevent Pulsar from starting.
        - name: config
          projected:
            sources:
              - configMap: {name: tidemark, optional: true}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
    - metadata: {name: state}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
