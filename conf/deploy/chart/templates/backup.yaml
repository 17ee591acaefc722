{{- /*
Old files go only after the new one was checked, and never those of another cluster id. A file that the next one does
not continue, as when the cluster has come back empty, gets a name that no longer counts.
*/}}
{{- define "balsa.backup" }}
find "$PREFIX"-????????T??????Z.backup.draft -prune -mmin +360 -exec rm -rf {} + 2>/dev/null || :
/opt/balsa/bin/client.sh --timeout 60s backup save "$PREFIX-`date -u +%Y%m%dT%H%M%SZ`.backup"
set -- "$PREFIX"-????????T??????Z.backup
while [ $# -gt {{ int .Values.backup.keep }} ]; do
  verdict=0
  /opt/balsa/bin/client.sh backup compare "$1" "$2" || verdict=$?
  case $verdict in
    0) rm -rfv "$1" ;;
    1 | 5) mv -v "$1" "${1%.backup}.kept.backup" ;;
    *) echo "the old backups could not be compared, so the next run deletes them" >&2; break ;;
  esac
  shift
done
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
      # The pauses between attempts grow to six minutes, so these last for about three hours.
      backoffLimit: 30
      template:
        {{- include "balsa.job" (dict "root" . "name" "backup" "script" (include "balsa.backup" .)) | nindent 8 }}
{{- end }}
