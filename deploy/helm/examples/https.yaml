# Protects Tidemark's port with TLS and a password, and configures the scrape. docs/kubernetes.md#https-and-authentication shows how to create the Secrets.
web:
  configSecret:
    name: tidemark-web
  tlsSecret:
    name: tidemark-tls
monitoring:
  basicAuth:
    username: {name: tidemark-web, key: username}
    password: {name: tidemark-web, key: password}
  tlsConfig:
    # Pods are scraped by IP address, so give a name from the certificate.
    serverName: tidemark
    ca:
      secret: {name: tidemark-tls, key: ca.crt}
