{{/* The settings that the nodes read at their start. A change of them replaces the pods. */}}
{{- define "balsa.settings" -}}
raft {
  cluster-id = {{ quote .Values.clusterId }}
  data-dir = "/data"
  # Each pod takes its name from its host name.
  discovery.address = "{{ .Release.Name }}-{n}.{{ .Release.Name }}."${namespace}".svc.cluster.local:7051"
  {{- if gt (int .Values.replicas) 1 }}
  discovery.allow-join = on
  {{- end }}
  {{- if .Values.stateOnDisk }}
  store.key-values = disk
  {{- end }}
  http.host = "0.0.0.0"
  http.port = 8051
  {{- if .Values.tlsSecret }}
  # The files are named by variables, which client.sh reads too.
  tls.enabled = on
  http.tls = on
  {{- else }}
  http.anybody-on-the-network-may-do-anything = on
  {{- end }}
  {{- if .Values.tokenSecret }}
  http.token-file = "/etc/balsa-tokens/tokens"
  {{- end }}
}
{{- with .Values.config }}
{{ trim . }}
{{- end }}
{{- end }}

{{- define "balsa.scheme" -}}
{{ if .Values.tlsSecret }}https{{ else }}http{{ end }}
{{- end }}

{{/* What the pods of nodes and jobs share. */}}
{{- define "balsa.pod" -}}
# Otherwise a Service with the name raft-http would set RAFT_HTTP_PORT, which is a setting of a node.
enableServiceLinks: false
automountServiceAccountToken: false
{{- with .Values.pod }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "balsa.container" -}}
image: {{ quote .Values.image }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "balsa.jobResources" -}}
resources:
  requests: {cpu: 100m, memory: 512Mi}
  limits: {memory: 512Mi}
{{- end }}

{{/* The variables for TLS with the certificate of this name. */}}
{{- define "balsa.certificate" -}}
- {name: RAFT_TLS_KEY_STORE, value: "/etc/balsa-tls/{{ . }}.p12"}
- {name: RAFT_TLS_TRUST_STORE, value: /etc/balsa-tls/trust.p12}
- {name: RAFT_TLS_PASSWORD_FILE, value: /etc/balsa-tls/password}
{{- end }}

{{- define "balsa.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .Values.storage.className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: {storage: {{ .Values.storage.size }}}
{{- end }}
