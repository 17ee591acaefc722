{{- /* The name is part of host names, and stands in labels without quotes. */}}
{{- $name := include "balsa.name" . }}
{{- $namespace := .Release.Namespace }}
{{- if not (and (regexMatch "^[a-z][a-z0-9-]{0,44}$" $name) (kindIs "string" (fromYaml (print "name: " $name)).name)) }}
{{- fail (printf "%s cannot name the objects: name the release, or set fullnameOverride, with up to 45 letters, digits and dashes, a letter first, and no word of YAML such as on" $name) }}
{{- end }}

{{- if eq (toString .Values.enabled) "false" }}
{{- fail "enabled=false works only for a dependency with a condition, such as condition: balsa.enabled" }}
{{- end }}

{{- /* As a dependency, 1.0.0 had the name of the release. It refused the value enabled, so a release with that is new. */}}
{{- if and (ne $name .Release.Name) (not .Values.fullnameOverride) (not .Values.enabled) }}
{{- fail (printf "a dependency needs one more value under %s. For a new cluster, set enabled: true. To keep a cluster of the chart 1.0.0, set fullnameOverride: %s" .Chart.Name .Release.Name) }}
{{- end }}

{{- if and .Values.anybodyOnTheNetworkMayDoAnything (or .Values.existingSecret .Values.tokenSecret (include "balsa.certificates" .)) }}
{{- fail "anybodyOnTheNetworkMayDoAnything excludes existingSecret, tlsSecret, certManager.enabled and tokenSecret. Remove it to protect the cluster" }}
{{- end }}

{{- if and .Values.existingSecret (include "balsa.certificates" .) }}
{{- fail "existingSecret names a shared secret, but the values have certificates too. Remove one of them" }}
{{- end }}

{{- if and .Values.tlsSecret (include "balsa.certManager" .) }}
{{- fail "tlsSecret and certManager.enabled both name the certificates. Remove one of them" }}
{{- end }}

{{- if and (.Values.certManager).issuerRef (not (include "balsa.certManager" .)) }}
{{- fail "certManager.issuerRef needs certManager.enabled" }}
{{- end }}

{{- /* The rest only refuses early what would wait in the cluster. For helm template, lookup finds nothing. */}}
{{- if and .Values.restore (lookup "v1" "ServiceAccount" $namespace "default") }}
{{- fail "restore is only for helm template; see kubernetes.md" }}
{{- end }}

{{- /* Pods without rbac do not leave the cluster by themselves. One that is ready is a member. */}}
{{- $surplus := list }}
{{- $isUnguarded := false }}
{{- $present := dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" $namespace $name) }}
{{- range $number := untilStep (int .Values.replicas) (int $present) 1 }}
{{- $surplus = append $surplus (printf "%s-%d" $name $number) }}
{{- $pod := lookup "v1" "Pod" $namespace (last $surplus) }}
{{- range dig "status" "conditions" list $pod }}
{{- if and (eq .type "Ready") (eq .status "True") }}
{{- $isUnguarded = or $isUnguarded (not $pod.spec.automountServiceAccountToken) (not (include "balsa.rbac" $)) }}
{{- end }}
{{- end }}
{{- end }}
{{- if $isUnguarded }}
{{- fail (printf "replicas=%v would stop members. If you did not mean to shrink, put replicas: %v into your values. Otherwise first run: kubectl exec -n %s %s-0 -- /opt/balsa/bin/client.sh member remove %s. Then wait until these pods are not ready, repeat this command, and delete their volume claims" .Values.replicas $present $namespace $name (join " " $surplus)) }}
{{- end }}

{{- /* Nodes of two clusters, or with different protection, cannot talk. The rollout would stop at its first pod. */}}
{{- $running := dig "data" "cluster.conf" "" (lookup "v1" "ConfigMap" $namespace $name) }}
{{- with regexReplaceAll `(#|//).*` $running "" }}
{{- $id := regexReplaceAll `^cluster-id[ =:"]+` (regexFind `cluster-id[ =:"]+[\w.-]+` .) "" }}
{{- if ne $id $.Values.clusterId }}
{{- fail (printf "clusterId cannot change while the cluster runs (it has: %s). Keep it, as with --reuse-values" $id) }}
{{- end }}
{{- $selector := dig "spec" "selector" "matchLabels" dict (lookup "apps/v1" "StatefulSet" $namespace $name) }}
{{- $has := get $selector "balsa/protection" | default (regexMatch `tls\W+enabled\W+(on|true|yes)` . | ternary "certificates" "none") }}
{{- $gets := include "balsa.secret" $ | empty | ternary (include "balsa.tls" $ | empty | ternary "none" "certificates") "secret" }}
{{- if and $selector (ne $has $gets) }}
{{- $keep := eq $has "none" | ternary "set anybodyOnTheNetworkMayDoAnything=true" "keep your values, as with --reuse-values" }}
{{- fail (printf "the protection would change from %s to %s, and such nodes cannot talk to each other. To change it, with a pause of about a minute, run: kubectl delete statefulset -n %s %s --cascade=foreground. Then repeat this command; the volumes stay, and clients need new credentials. A rollback needs the same kubectl delete. To upgrade without that change, %s. In both cases, upgrade the value image in the same step if it is 1.3.0 or older, because such nodes refuse the new settings" $has $gets $namespace $name $keep) }}
{{- end }}
{{- end }}
