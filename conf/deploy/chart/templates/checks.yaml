{{- if and .Values.tokenSecret (not .Values.tlsSecret) }}
{{- fail "tokenSecret needs tlsSecret, because tokens could be read on the network" }}
{{- end }}

{{- /* The rest needs a cluster. For helm template, lookup finds nothing. */}}
{{- $name := .Release.Name }}
{{- if and .Values.restore (lookup "v1" "ServiceAccount" .Release.Namespace "default") }}
{{- fail "restore is only for helm template --show-only templates/restore.yaml; see kubernetes.md" }}
{{- end }}

{{- /* A pod that is ready is a voter. */}}
{{- $voters := list }}
{{- range $number := untilStep (int .Values.replicas) 7 1 }}
{{- $pod := printf "%s-%d" $name $number }}
{{- range dig "status" "conditions" list (lookup "v1" "Pod" $.Release.Namespace $pod) }}
{{- if and (eq .type "Ready") (eq .status "True") }}
{{- $voters = append $voters $pod }}
{{- end }}
{{- end }}
{{- end }}
{{- with join " " $voters }}
{{- fail (printf "replicas=%v would stop voters. First run: kubectl exec -n %s %s-0 -- /opt/balsa/bin/client.sh member remove %s. Then wait until these pods are not ready" $.Values.replicas $.Release.Namespace $name .) }}
{{- end }}

{{- /* Nodes with and without TLS, or of two clusters, cannot talk. One pod after the other would drop out. */}}
{{- with dig "metadata" "annotations" "balsa/cluster" "" (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
{{- if ne . (printf "%s %s" $.Values.clusterId (include "balsa.scheme" $)) }}
{{- fail (printf "clusterId and the use of TLS cannot change while the cluster runs (it has: %s). Keep them, as with --reuse-values. To turn TLS on or off, run helm uninstall and helm install: the volumes stay" .) }}
{{- end }}
{{- end }}
