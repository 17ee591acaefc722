{{- $name := include "balsa.name" . }}
{{- $former := printf "%s\n%s" (include "balsa.count" .) (include "balsa.settings" .) }}
{{- /* Where Helm sees the cluster, pods of the chart 1.0.0 keep the text with which they have started. */}}
{{- range $number := until 7 }}
{{- range dig "spec" "volumes" list (lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name $number)) }}
{{- if eq (dig "configMap" "name" "" .) $name }}
{{- $former = dig "data" "cluster.conf" $former (lookup "v1" "ConfigMap" $.Release.Namespace $name) }}
{{- end }}
{{- end }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: { {{- include "balsa.label" . -}} }
data:
  # Keep the count equal to replicas, so that pods that lose their volumes together cannot bootstrap a second cluster.
  count.conf: |
    {{- include "balsa.count" . | nindent 4 }}
  {{- with .Values.restore }}
  restore: {{ quote . }}
  {{- end }}
  # Only pods of release 1.0.0 read this. The settings of the nodes are the annotation balsa/settings of the pods.
  cluster.conf: |
    {{- trim $former | nindent 4 }}
