{{- /* The name is part of host names, and stands in labels without quotes. */}}
{{- $name := .Release.Name }}
{{- if not (and (regexMatch "^[a-z][a-z0-9-]{0,44}$" $name) (kindIs "string" (fromYaml (print "name: " $name)).name)) }}
{{- fail "name the release with up to 45 letters, digits and dashes, a letter first, and no word of YAML such as on" }}
{{- end }}

{{- if and .Values.tokenSecret (not .Values.tlsSecret) }}
{{- fail "tokenSecret needs tlsSecret, because tokens could be read on the network" }}
{{- end }}

{{- /* The rest needs a cluster. For helm template, lookup finds nothing. */}}
{{- if and .Values.restore (lookup "v1" "ServiceAccount" .Release.Namespace "default") }}
{{- fail "restore is only for helm template --show-only; see kubernetes.md" }}
{{- end }}

{{- /* A pod that is ready is a member. One that is not ready may be down or removed. */}}
{{- $members := list }}
{{- range $number := untilStep (int .Values.replicas) 7 1 }}
{{- $pod := printf "%s-%d" $name $number }}
{{- range dig "status" "conditions" list (lookup "v1" "Pod" $.Release.Namespace $pod) }}
{{- if and (eq .type "Ready") (eq .status "True") }}
{{- $members = append $members $pod }}
{{- end }}
{{- end }}
{{- end }}
{{- with join " " $members }}
{{- fail (printf "replicas=%v would stop members. If you did not mean to shrink, put the present number into your values. Otherwise first run: kubectl exec -n %s %s-0 -- /opt/balsa/bin/client.sh member remove %s. Then wait until these pods are not ready" $.Values.replicas $.Release.Namespace $name .) }}
{{- end }}

{{- /* Nodes with and without TLS, or of two clusters, cannot talk. One pod after the other would drop out. */}}
{{- $running := dig "data" "cluster.conf" "" (lookup "v1" "ConfigMap" .Release.Namespace $name) }}
{{- with regexReplaceAll `(#|//).*` $running "" }}
{{- $id := regexReplaceAll `^cluster-id[ =:"]+` (regexFind `cluster-id[ =:"]+[\w.-]+` .) "" }}
{{- $tls := regexMatch `tls\W+enabled\W+(on|true|yes)` . }}
{{- if or (ne $id $.Values.clusterId) (eq $tls (empty $.Values.tlsSecret)) }}
{{- fail (printf "clusterId and the use of TLS cannot change while the cluster runs (it has: %s, TLS %t). Keep them, as with --reuse-values. To turn TLS on or off, run helm uninstall and helm install: the volumes stay" $id $tls) }}
{{- end }}
{{- end }}
