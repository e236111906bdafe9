# Example scrape configuration. A 30-second scrape interval suits the default poll interval of 60 seconds.
global:
  scrape_interval: 30s
  evaluation_interval: 30s

rule_files:
  - tidemark.rules.yml

alerting:
  alertmanagers:
    - static_configs:
        - targets: [localhost:9093]

scrape_configs:
  - job_name: tidemark
    static_configs:
      - targets: [localhost:10920]
