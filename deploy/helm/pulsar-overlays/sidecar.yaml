# Values for apache/pulsar-helm-chart that run Tidemark as a native sidecar (Kubernetes 1.29 or later). The container in the
# first broker pod monitors the whole cluster. In the other pods it idles. See docs/sidecar.md.
#
# Set the image below. The names assume a release called "pulsar".
# Helm replaces lists, so add any extraObjects, broker.initContainers and broker.extraVolumes that you already use.
victoria-metrics-k8s-stack:
  # If you have disabled this subchart, move the list to the top-level key extraDeploy, which needs Pulsar's chart 4.2.
  extraObjects:
    # Tidemark reloads this ConfigMap when it changes. To apply a key that needs a restart, without restarting the broker, run:
    #   kubectl exec pulsar-broker-0 -c tidemark -- sh -c 'kill -USR1 1'
    - apiVersion: v1
      kind: ConfigMap
      metadata:
        name: tidemark-sidecar
      data:
        tidemark.yml: |
          clusters:
            - name: pulsar
              # With TLS, use https://pulsar-broker:8443 and uncomment `tls`. With JWT, uncomment `auth`.
              url: http://pulsar-broker:8080
              # tls: {ca_file: /etc/tidemark/ca.crt}
              # auth: {token_file: /etc/tidemark/token}
          memory:
            # Enough for about 20,000 topics with three subscriptions each. Keep it at 75% of the container's limit.
            max_bytes: 192MiB
          state:
            path: /var/lib/tidemark
          # The state is deleted with the pod. Tidemark then restores the ages from the chart's VictoriaMetrics.
          restore:
            prometheus_url: http://tidemark-sidecar-history:8428
    # The pod in sidecar-commands.yaml asks the sidecar through this Service. If you raise SHARDS, copy it for each shard.
    - apiVersion: v1
      kind: Service
      metadata:
        name: tidemark-sidecar-0
      spec:
        # A cleanup also needs the sidecar while its broker is not ready.
        publishNotReadyAddresses: true
        selector:
          statefulset.kubernetes.io/pod-name: pulsar-broker-0
        ports:
          - {name: http, port: 10920, targetPort: 10920}
    # The port of VictoriaMetrics differs between versions of the Pulsar chart, so this Service selects it by name.
    - apiVersion: v1
      kind: Service
      metadata:
        name: tidemark-sidecar-history
      spec:
        selector:
          app.kubernetes.io/name: vmsingle
          app.kubernetes.io/instance: pulsar-victoria-metrics-k8s-stack
        ports:
          - {name: http, port: 8428, targetPort: http}
    # For the Prometheus operator, use monitoring.coreos.com/v1, PodMonitor, and relabelings instead of relabelConfigs.
    - apiVersion: operator.victoriametrics.com/v1beta1
      kind: VMPodScrape
      metadata:
        name: tidemark-sidecar
      spec:
        selector:
          matchLabels: {release: pulsar, component: broker}
          matchExpressions:
            # List one index for each shard: ["0", "1"] if SHARDS is 2.
            - {key: apps.kubernetes.io/pod-index, operator: In, values: ["0"]}
        podMetricsEndpoints:
          - port: tidemark
            path: /metrics
            interval: 30s
            relabelConfigs:
              # Unlike the pod's address, its name stays the same after a replacement.
              - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}

broker:
  initContainers:
    - name: tidemark
      image: registry.example.com/tidemark:1.2.0
      imagePullPolicy: IfNotPresent
      restartPolicy: Always
      workingDir: /var/lib/tidemark
      # A sidecar that exits or fails a probe makes the broker pod unready. This container therefore has no probes,
      # and the script restarts Tidemark inside it after an exit.
      command:
        - sh
        - -c
        - |
          config=/etc/tidemark/tidemark.yml
          trap 'exit 0' TERM INT
          until [ "$POD_INDEX" -lt "$SHARDS" ]; do
            echo "Tidemark is idle in this pod. pod_index=$POD_INDEX shards=$SHARDS" >&2
            sleep 86400 & wait $!
          done
          # Make allocations fail below the memory limit, at which the kernel would kill the whole container.
          ulimit -d $((MEMORY_LIMIT_KIB * 9 / 10))
          trap 'kill $pid $! 2>/dev/null; wait; exit 0' TERM INT
          trap 'kill $pid' USR1
          while true; do
            tidemark serve --config "$config" --set "clusters.0.shards=$SHARDS" --set "clusters.0.shard=$POD_INDEX" &
            pid=$!
            # A signal also ends `wait`, so wait again until Tidemark has exited.
            while wait "$pid"; code=$?; kill -0 "$pid" 2>/dev/null; do :; done
            echo "Restarting Tidemark. exit_code=$code" >&2
            sleep 5 & wait $!
          done
      env:
        # Number of broker pods that divide the namespaces between them. It must not exceed the number of brokers.
        - name: SHARDS
          value: "1"
        - name: POD_INDEX
          valueFrom:
            fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
        - name: MEMORY_LIMIT_KIB
          valueFrom:
            resourceFieldRef: {resource: limits.memory, divisor: 1Ki}
      ports:
        - {name: tidemark, containerPort: 10920}
      # A pod that uses more memory than it requests is evicted first, so keep the request equal to the limit.
      resources:
        requests: {cpu: 50m, memory: 256Mi}
        limits: {memory: 256Mi}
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
        - {name: tidemark-state, mountPath: /var/lib/tidemark}
  extraVolumes:
    # The sources are optional because a missing one would otherwise prevent the broker from starting.
    - name: tidemark-config
      projected:
        sources:
          - configMap:
              name: tidemark-sidecar
              optional: true
          - secret:
              name: pulsar-token-admin
              optional: true
              items:
                - {key: TOKEN, path: token}
          # These Secrets are needed only if tidemark.yml or web.yml names their files.
          - secret: {name: tidemark-oauth2, optional: true, items: [{key: key.json, path: oauth2.json}]}
          - secret: {name: pulsar-ca-tls, optional: true, items: [{key: ca.crt, path: ca.crt}]}
          - secret: {name: tidemark-web, optional: true, items: [{key: web.yml, path: web.yml}]}
          - secret:
              name: tidemark-tls
              optional: true
              items: [{key: tls.crt, path: tls.crt}, {key: tls.key, path: tls.key}, {key: ca.crt, path: client-ca.crt}]
    # Do not set sizeLimit: exceeding it evicts the broker pod. Tidemark limits the file to half of memory.max_bytes.
    - name: tidemark-state
      emptyDir: {}
