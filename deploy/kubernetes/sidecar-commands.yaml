# A pod in which to run commands if Tidemark is a sidecar. It has the sidecar's configuration and credentials, and asks the sidecar for its history.
# Copy it, set the image, and create it in Pulsar's namespace. See docs/sidecar.md.
apiVersion: v1
kind: Pod
metadata:
  name: tidemark-commands
spec:
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 1 # as process 1, sleep ignores SIGTERM
  containers:
    - name: tidemark
      image: registry.example.com/tidemark:1.2.0
      imagePullPolicy: IfNotPresent
      command: [sleep, "2147483647"]
      workingDir: /var/lib/tidemark
      env:
        # List every shard, separated by commas. If the sidecar's port has TLS or passwords, write https:// here, and add
        # a `daemon` section to its configuration.
        - {name: TIDEMARK_DAEMON, value: "http://tidemark-sidecar-0:10920"}
      resources:
        requests: {cpu: 50m, memory: 256Mi}
        limits: {memory: 1Gi}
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
  volumes:
    # If you have changed the sources in sidecar.yaml, make the same changes here.
    - name: tidemark-config
      projected:
        sources:
          # Unlike in the sidecar, the ConfigMap is required, so that the pod does not start in a wrong namespace.
          - configMap: {name: tidemark-sidecar}
          - secret: {name: pulsar-token-admin, optional: true, items: [{key: TOKEN, path: token}]}
          - secret: {name: tidemark-oauth2, optional: true, items: [{key: key.json, path: oauth2.json}]}
          - secret: {name: pulsar-ca-tls, optional: true, items: [{key: ca.crt, path: ca.crt}]}
          - secret: {name: tidemark-web, optional: true, items: [{key: web.yml, path: web.yml}]}
          - secret:
              name: tidemark-tls
              optional: true
              items: [{key: tls.crt, path: tls.crt}, {key: tls.key, path: tls.key}, {key: ca.crt, path: client-ca.crt}]
    # Plans and audit logs are written here, and are deleted with the pod.
    - name: tidemark-state
      emptyDir: {}
