{{- /*
A tool may run this Job at any time, also when the first pod has lost its volume. So it restores only for a cluster id
that has never been in use. The volume of the backups remembers that.
*/}}
{{- define "balsa.restore" }}
{{- $name := include "balsa.name" . }}
refuse() { echo "nothing is restored: $*" >&2; exit 1; }
if ls /data/{{ $name }}-0 2>/dev/null | grep -qv '\.draft$'; then
  [ -e "$PREFIX.restored" ] || refuse "the volume of {{ $name }}-0 has data. To keep that, remove the value restore"
  echo "this cluster has been restored already"
  exit
fi
for sign in "$PREFIX.restored" "$PREFIX"-????????T??????Z.backup; do
  [ ! -e "$sign" ] || refuse "the file $sign shows that this clusterId has been in use. To restore, set one that" \
    "is new. Remove the value restore only if the other pods serve, or an empty cluster takes this id"
done
! /opt/balsa/bin/client.sh --timeout 20s member list 2>/dev/null || refuse "these nodes are running. Remove the value restore"
rm -rf /data/{{ $name }}-0/*.draft
/opt/balsa/bin/client.sh backup restore /backup/{{ .Values.restore }} --data=/data --node={{ $name }}-0 \
  --new-cluster-id={{ .Values.clusterId }} \
  --peers={{ $name }}-0={{ $name }}-0.{{ $name }}.{{ .Release.Namespace }}.svc.cluster.local:7051
echo {{ .Values.restore }} >"$PREFIX.restored"
sync "$PREFIX.restored" .
{{- end }}

{{- if .Values.restore }}
{{- $name := include "balsa.name" . -}}
# The claim must outlive the value restore. It lacks the label balsa/release, by which kubectl prunes.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-0
  namespace: {{ quote .Release.Namespace }}
  labels: {app: {{ $name }}}
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-wave: "-1"
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  {{- include "balsa.claim" . | nindent 2 }}
---
# Makes the first pod the only member of a new cluster. The others join it with empty volumes.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-restore
  namespace: {{ quote .Release.Namespace }}
  labels: { {{- include "balsa.label" . -}} }
  annotations: {argocd.argoproj.io/sync-wave: "-1", argocd.argoproj.io/sync-options: "Force=true,Replace=true"}
spec:
  backoffLimit: 0
  template:
    {{- include "balsa.job" (dict "root" . "name" "restore" "data" true "script" (include "balsa.restore" .)) | nindent 4 }}
{{- end }}
