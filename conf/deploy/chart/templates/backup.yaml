{{- /* Old files go only after the new one was checked, and never those of another cluster id. */}}
{{- define "balsa.backup" }}
find "$PREFIX"-????????T??????Z.backup.draft -prune -mmin +360 -exec rm -rf {} + 2>/dev/null || :
/opt/balsa/bin/client.sh --timeout 60s backup save "$PREFIX-`date -u +%Y%m%dT%H%M%SZ`.backup"
ls -dr "$PREFIX"-????????T??????Z.backup | tail -n +{{ add1 .Values.backup.keep }} | xargs rm -rfv
{{- end }}

{{- if .Values.backup.claim -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "balsa.name" . }}-backup
  labels: { {{- include "balsa.label" . -}} }
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A backup that hangs would keep all later ones from starting.
      activeDeadlineSeconds: 21600
      template:
        {{- include "balsa.job" (dict "root" . "name" "backup" "script" (include "balsa.backup" .)) | nindent 8 }}
{{- end }}
