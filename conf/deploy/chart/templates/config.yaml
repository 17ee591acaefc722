{{- $name := include "balsa.name" . -}}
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
  # Only the checks of an upgrade read this. The nodes have their settings in the annotation balsa/settings of the pods.
  cluster.conf: |
    {{- printf "%s\n%s" (include "balsa.count" .) (include "balsa.settings" .) | trim | nindent 4 }}
