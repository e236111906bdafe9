global: {scrape_interval: 15s, evaluation_interval: 15s}
rule_files: [tidemark.rules.yml]
alerting:
  alertmanagers:
    - static_configs: [{targets: ["alertmanager:9093"]}]
scrape_configs:
  - job_name: tidemark
    static_configs: [{targets: ["tidemark:10920"]}]
