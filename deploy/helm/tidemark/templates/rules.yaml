{{- $operator := include "tidemark.operator" . }}
{{- if and .Values.rules.enabled (ne $operator "none") }}
{{- $values := .Values.rules }}
{{- $source := .Files.Get "files/tidemark.rules.yml" }}

{{- /* The rules file has placeholder URLs. Without a real URL, an alert names the runbook's file and has no link to the UI. */}}
{{- $runbooks := trimSuffix "/" ($values.runbookBaseUrl | default "docs/runbooks") }}
{{- $ui := include "tidemark.uiUrl" . }}
{{- $file := $source | replace "https://runbooks.example.com/tidemark" $runbooks | replace "https://tidemark.example.com" $ui | fromYaml }}

{{- $alertNames := list }}
{{- $groups := list }}
{{- range $group := required "files/tidemark.rules.yml has no rules. Clone the repository with core.symlinks=true." $file.groups }}
  {{- $enabled := list }}
  {{- range $rule := $group.rules }}
    {{- if eq ($rule.record | default "") "tidemark:abandoned_alert_min_bytes" }}
      {{- $bytes := include "tidemark.baseUnits" ($values.abandonedMinBytes | default 0) | float64 }}
      {{- $_ := set $rule "expr" (printf "vector(%.0f)" $bytes) }}
    {{- end }}
    {{- if $rule.alert }}
      {{- $alertNames = append $alertNames $rule.alert }}
      {{- $_ := set $rule "labels" (merge (dict) $rule.labels ($values.additionalRuleLabels | default dict)) }}
      {{- if not $values.runbookBaseUrl }}
        {{- $_ := set $rule.annotations "runbook" $rule.annotations.runbook_url }}
        {{- $_ := unset $rule.annotations "runbook_url" }}
      {{- end }}
      {{- if not $ui }}
        {{- $_ := unset $rule.annotations "ui_url" }}
      {{- end }}
    {{- end }}
    {{- if not (and $rule.alert (get ($values.disabled | default dict) $rule.alert)) }}
      {{- $enabled = append $enabled $rule }}
    {{- end }}
  {{- end }}
  {{- if $enabled }}
    {{- $groups = append $groups (set $group "rules" $enabled) }}
  {{- end }}
{{- end }}

{{- range $name, $_ := $values.disabled }}
  {{- if not (has $name $alertNames) }}
    {{- fail (printf "rules.disabled.%s is not an alert. The alerts are: %s" $name ($alertNames | uniq | sortAlpha | join ", ")) }}
  {{- end }}
{{- end }}
{{- /* Overwriting a label such as topic would give different alerts the same labels, and Prometheus would then send none of them. */}}
{{- range $name, $_ := $values.additionalRuleLabels }}
  {{- if or (eq $name "alertname") (regexMatch (printf `(\$labels\.|\bby \([^)]*\b)%s\b` $name) $source) }}
    {{- fail (printf "rules.additionalRuleLabels.%s would replace a label that the alerts already use. Choose another name." $name) }}
  {{- end }}
{{- end }}
{{- $prometheus := eq $operator "prometheus" }}
apiVersion: {{ $prometheus | ternary "monitoring.coreos.com/v1" "operator.victoriametrics.com/v1beta1" }}
kind: {{ $prometheus | ternary "PrometheusRule" "VMRule" }}
metadata:
  {{- include "tidemark.metadata" (dict "root" . "labels" .Values.monitoring.labels) | nindent 2 }}
spec:
  groups:
    {{- toYaml $groups | nindent 4 }}
{{- end }}
