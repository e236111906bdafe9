# Shows the demo's alerts in the Alertmanager UI and sends no notifications.
# For production routes, see ../prometheus/alertmanager.example.yml.
route:
  receiver: none
  group_by: [alertname, pulsar_cluster, subscription_owner]
receivers:
  - name: none
