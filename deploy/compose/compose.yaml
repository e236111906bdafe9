# The demo with Prometheus, Alertmanager and Grafana. The ports are published on loopback only.
#   docker compose -p tidemark -f deploy/compose/compose.yaml up --build
services:
  tidemark:
    build: ../..
    command: [demo, --serve, --listen, ":10920"]
    ports: ["127.0.0.1:10920:10920"]
  prometheus:
    image: prom/prometheus:v3.5.0
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../prometheus/tidemark.rules.yml:/etc/prometheus/tidemark.rules.yml:ro
  alertmanager:
    image: prom/alertmanager:v0.28.1
    ports: ["127.0.0.1:9093:9093"]
    volumes:
      - ./alertmanager.yml:/etc/alertmanager/alertmanager.yml:ro
  grafana:
    image: grafana/grafana:12.1.0
    ports: ["127.0.0.1:3000:3000"]
    # Prometheus starts without history, so the dashboards open at 15 minutes instead of days.
    entrypoint:
      - sh
      - -ec
      - |
        mkdir -p /var/lib/grafana/dashboards
        cp /etc/grafana/dashboards/*.json /var/lib/grafana/dashboards/
        sed -i 's/"from": "now-[0-9a-z]*"/"from": "now-15m"/' /var/lib/grafana/dashboards/*.json
        exec /run.sh
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
    volumes:
      - ./grafana-datasource.yml:/etc/grafana/provisioning/datasources/tidemark.yml:ro
      - ./grafana-dashboards.yml:/etc/grafana/provisioning/dashboards/tidemark.yml:ro
      - ../grafana:/etc/grafana/dashboards:ro
