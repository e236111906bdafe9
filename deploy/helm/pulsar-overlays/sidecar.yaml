# Values for apache/pulsar-helm-chart that add Tidemark to every broker pod as a native sidecar (Kubernetes 1.29 or later).
# The Tidemark chart with mode=sidecar-companion provides the configuration. See docs/kubernetes.md.
#
# Set the image below. The names assume releases called "pulsar" and "tidemark" in the same namespace.
# Helm replaces lists, so add any broker.initContainers and broker.extraVolumes that you already use.
broker:
  initContainers:
    - name: tidemark
      image: registry.example.com/tidemark:1.0.0
      imagePullPolicy: IfNotPresent
      restartPolicy: Always
      workingDir: /var/lib/tidemark
      # A sidecar that exits or fails a probe makes the broker pod unready. This container therefore has no probes,
      # and the script restarts Tidemark inside it after an exit or a configuration change.
      command:
        - sh
        - -c
        - |
          config=/etc/tidemark/tidemark.yml
          trap 'kill $pid $! 2>/dev/null; wait; exit 0' TERM INT
          # Make allocations fail below the memory limit, at which the kernel would kill the whole container.
          ulimit -d $((MEMORY_LIMIT_KIB * 9 / 10))
          while true; do
            loaded=$(cat "$config" 2>/dev/null)
            tidemark serve --config "$config" &
            pid=$!
            while sleep 5 & wait $!; kill -0 "$pid" 2>/dev/null; do
              [ "$(cat "$config" 2>/dev/null)" = "$loaded" ] || kill "$pid"
            done
            wait "$pid"
            echo "Restarting Tidemark. exit_code=$?" >&2
          done
      env:
        - name: MEMORY_LIMIT_KIB
          valueFrom:
            resourceFieldRef: {resource: limits.memory, divisor: 1Ki}
      ports:
        - {name: tidemark, containerPort: 10920}
      resources:
        requests: {cpu: 50m, memory: 768Mi}
        limits: {memory: 768Mi}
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
          # These Secrets are needed only if the Tidemark release sets pulsar.oauth2 or web. Use the same names in both.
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
