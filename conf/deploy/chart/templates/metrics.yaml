{{- $name := include "balsa.name" . }}
{{- $labels := merge (dict "balsa/release" $name) (.Values.metrics.labels | default dict) }}
{{- if .Values.metrics.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  labels:
    {{- toYaml $labels | nindent 4 }}
spec:
  selector:
    matchLabels: {app: {{ $name }}}
  podTargetLabels: [app]
  podMetricsEndpoints:
    - port: http
      scheme: {{ include "balsa.scheme" . }}
      # The alerts find the targets by these labels, also while no pod answers.
      # The action is the default. The API server adds it, so without it Argo CD can see a difference for ever.
      relabelings:
        - {action: replace, targetLabel: job, replacement: balsa}
        - {action: replace, targetLabel: cluster, replacement: {{ quote .Values.clusterId }}}
      {{- if include "balsa.secret" . }}
      # Helm cannot derive the authority from the secret. A scrape sends no credentials, and the metrics are open.
      tlsConfig: {insecureSkipVerify: true}
      {{- else if include "balsa.tls" . }}
      tlsConfig:
        serverName: {{ $name }}-http
        {{- with .Values.tlsSecret }}
        ca: {secret: {name: {{ quote . }}, key: authority.pem}}
        {{- else }}
        ca: {secret: {name: {{ $name }}-0-tls, key: ca.crt}}
        {{- end }}
      {{- end }}
{{- end }}
{{- if .Values.metrics.prometheusRule }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels:
    {{- toYaml $labels | nindent 4 }}
spec:
  {{- .Files.Get "alerts.yml" | fromYaml | toYaml | nindent 2 }}
{{- end }}
