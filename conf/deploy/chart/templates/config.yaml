apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  cluster.conf: |
    namespace = {{ quote .Release.Namespace }}
    namespace = ${?POD_NAMESPACE}
    # Keep this equal to replicas, so that pods that lose their volumes together cannot found a second cluster.
    raft.discovery.count = {{ .Values.replicas }}
    {{- include "balsa.settings" . | nindent 4 }}
