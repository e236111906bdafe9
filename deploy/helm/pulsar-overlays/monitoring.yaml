# Values for apache/pulsar-helm-chart, whose defaults neither evaluate alert rules nor load dashboards from ConfigMaps.
# The names assume a Tidemark release called "tidemark" in the same namespace.
victoria-metrics-k8s-stack:
  vmalert:
    enabled: true
  alertmanager:
    enabled: true
  grafana:
    dashboardProviders:
      tidemark.yaml:
        apiVersion: 1
        providers:
          - name: tidemark
            folder: Tidemark
            type: file
            options:
              path: /var/lib/grafana/dashboards/tidemark
    extraConfigmapMounts:
      - name: tidemark-dashboards
        configMap: tidemark-dashboards
        mountPath: /var/lib/grafana/dashboards/tidemark
        readOnly: true
        optional: true
