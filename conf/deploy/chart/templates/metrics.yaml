{{- if .Values.metrics.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
spec:
  selector:
    matchLabels: {app: {{ .Release.Name }}}
  podMetricsEndpoints:
    - port: http
      scheme: {{ include "balsa.scheme" . }}
      {{- with .Values.tlsSecret }}
      tlsConfig:
        serverName: {{ $.Release.Name }}-http
        ca: {secret: {name: {{ quote . }}, key: authority.pem}}
      {{- end }}
{{- end }}
