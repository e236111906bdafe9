# Tidemark values for apache/pulsar-helm-chart with TLS and JWT authentication enabled.
# The names assume a Pulsar release called "pulsar" in the same namespace.
pulsar:
  url: https://pulsar-broker:8443
  tokenSecret:
    name: pulsar-token-admin
    key: TOKEN
  caSecret:
    name: pulsar-ca-tls
    key: ca.crt
