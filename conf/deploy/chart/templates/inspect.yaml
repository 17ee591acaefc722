{{- /* Reads every byte of a backup, before the operator deletes the present data for a restore. */}}
{{- if .Values.restore }}
{{- $script := printf "/opt/balsa/bin/client.sh backup inspect /backup/%s" .Values.restore -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "balsa.name" . }}-inspect
  namespace: {{ quote .Release.Namespace }}
  labels: { {{- include "balsa.label" . -}} }
  annotations: {argocd.argoproj.io/sync-options: "Force=true,Replace=true"}
spec:
  backoffLimit: 0
  template:
    {{- include "balsa.job" (dict "root" . "name" "inspect" "script" $script) | nindent 4 }}
{{- end }}
