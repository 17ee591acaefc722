{{/*
An upgrade with --reuse-values brings no new defaults. So the templates read each value that is younger than 1.0.0 in a
way that allows it to be missing.
*/}}

{{/* The name of all objects. A dependency shares the release with its parent, so it adds its own name or alias. */}}
{{- define "balsa.name" -}}
{{- if .Values.fullnameOverride }}{{ .Values.fullnameOverride }}
{{- else if contains "/charts/" .Template.BasePath }}{{ .Release.Name }}-{{ .Chart.Name | lower | replace "_" "-" }}
{{- else }}{{ .Release.Name }}
{{- end }}
{{- end }}

{{/* The settings of a node, without those that depend on replicas. A change of them replaces the pods. */}}
{{- define "balsa.settings" -}}
{{- $name := include "balsa.name" . -}}
namespace = {{ quote .Release.Namespace }}
namespace = ${?POD_NAMESPACE}
# Peers may use IPv4 or IPv6.
pekko.remote.artery.bind.hostname = "0.0.0.0"
raft {
  cluster-id = {{ quote .Values.clusterId }}
  data-dir = "/data"
  # Each pod takes its name from its host name.
  discovery.address = "{{ $name }}-{n}.{{ $name }}."${namespace}".svc.cluster.local:7051"
  {{- if .Values.stateOnDisk }}
  store.key-values = disk
  {{- end }}
  http.host = "0.0.0.0"
  http.port = 8051
  {{- if include "balsa.secret" . }}
  tls.secret-file = "/etc/balsa-tls/secret"
  # The names of the Service, for clients with tokens.
  tls.extra-hosts = ["{{ $name }}-http", "{{ $name }}-http."${namespace}, "{{ $name }}-http."${namespace}".svc",
    "{{ $name }}-http."${namespace}".svc.cluster.local"]
  {{- else if include "balsa.certificates" . }}
  # The files are named by variables, which client.sh reads too.
  tls.enabled = on
  http.tls = on
  {{- else }}
  anybody-on-the-network-may-do-anything = on
  {{- end }}
  {{- if .Values.tokenSecret }}
  http.token-file = "/etc/balsa-tokens/tokens"
  {{- end }}
}
{{- with .Values.config }}
{{ trim . }}
{{- end }}
{{- end }}

{{- define "balsa.count" -}}
raft.discovery.count = {{ .Values.replicas }}
{{- if gt (int .Values.replicas) 1 }}
raft.discovery.allow-join = on
{{- end }}
{{- end }}

{{/* The next five are empty for "no". */}}
{{- define "balsa.rbac" }}{{ if ne (toString .Values.rbac) "false" }}yes{{ end }}{{ end }}
{{- define "balsa.certManager" }}{{ if (.Values.certManager).enabled }}yes{{ end }}{{ end }}
{{- define "balsa.certificates" }}{{ .Values.tlsSecret | default (include "balsa.certManager" .) }}{{ end }}
{{- define "balsa.tls" }}{{ if not .Values.anybodyOnTheNetworkMayDoAnything }}yes{{ end }}{{ end }}
{{/* The name of the Secret with the shared secret. */}}
{{- define "balsa.secret" }}
{{- if and (include "balsa.tls" .) (not (include "balsa.certificates" .)) }}
{{- .Values.existingSecret | default (print (include "balsa.name" .) "-secret") }}
{{- end }}
{{- end }}

{{/* The name of the Secret with the token for applications. It is empty if the chart has no such Secret. */}}
{{- define "balsa.app" }}
{{- if and (include "balsa.secret" .) (not .Values.tokenSecret) }}{{ include "balsa.name" . }}-app{{ end }}
{{- end }}

{{- define "balsa.scheme" -}}
{{ if include "balsa.tls" . }}https{{ else }}http{{ end }}
{{- end }}

{{- define "balsa.label" }}balsa/release: {{ include "balsa.name" . }}{{ end }}

{{/* What the pods of nodes and jobs share. */}}
{{- define "balsa.pod" -}}
# Otherwise a Service with the name raft-http would set RAFT_HTTP_PORT, which is a setting of a node.
enableServiceLinks: false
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

{{/* The variables for TLS. Takes the context, and the name of the certificate. */}}
{{- define "balsa.credentials" -}}
{{- $own := printf "/etc/balsa-tls/%s" (last .) }}
{{- if include "balsa.secret" (first .) }}
- {name: RAFT_TLS_SECRET_FILE, value: /etc/balsa-tls/secret}
{{- else if include "balsa.certManager" (first .) }}
- {name: RAFT_TLS_CERTIFICATE_FILE, value: "{{ $own }}/tls.crt"}
- {name: RAFT_TLS_KEY_FILE, value: "{{ $own }}/tls.key"}
- {name: RAFT_TLS_TRUST_STORE, value: "{{ $own }}/ca.crt"}
{{- else }}
- {name: RAFT_TLS_KEY_STORE, value: "{{ $own }}.p12"}
- {name: RAFT_TLS_TRUST_STORE, value: /etc/balsa-tls/trust.p12}
- {name: RAFT_TLS_PASSWORD_FILE, value: /etc/balsa-tls/password}
{{- end }}
{{- end }}

{{/* The files of a Secret of cert-manager, in a folder of this name. */}}
{{- define "balsa.pemFiles" -}}
[{key: tls.crt, path: {{ . }}/tls.crt}, {key: tls.key, path: {{ . }}/tls.key}, {key: ca.crt, path: {{ . }}/ca.crt}]
{{- end }}

{{/*
The pod of a Job that runs a script in the folder of the backups, as a client of the cluster. Takes root (the context),
name and script; with data, it also mounts the volume of the first pod.
*/}}
{{- define "balsa.job" -}}
{{- $root := .root }}
{{- $name := include "balsa.name" $root -}}
metadata:
  labels:
    {{- toYaml (merge (dict "balsa-client" "true") ($root.Values.podLabels | default dict)) | nindent 4 }}
  {{- with $root.Values.podAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- include "balsa.pod" $root | nindent 2 }}
  automountServiceAccountToken: false
  restartPolicy: Never
  {{- if .data }}
  # Only one host can attach the volume.
  affinity:
    podAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels: {statefulset.kubernetes.io/pod-name: {{ $name }}-0}
  {{- end }}
  containers:
    - name: {{ .name }}
      {{- include "balsa.container" $root | nindent 6 }}
      resources:
        requests: {cpu: 100m, memory: 512Mi}
        limits: {memory: 512Mi}
      workingDir: /backup
      command:
        - sh
        - -ec
        - |
          {{- trim .script | nindent 10 }}
      env:
        - {name: PREFIX, value: "{{ $name }}-{{ $root.Values.clusterId }}"}
        - {name: RAFT_ENDPOINTS, value: "{{ include "balsa.scheme" $root }}://{{ $name }}-http:8051"}
        {{- if include "balsa.tls" $root }}
        {{- include "balsa.credentials" (list $root "backup") | trim | nindent 8 }}
        {{- end }}
      volumeMounts:
        - {name: backup, mountPath: /backup}
        {{- if .data }}
        - {name: data, mountPath: /data}
        {{- end }}
        {{- if include "balsa.tls" $root }}
        - {name: tls, mountPath: /etc/balsa-tls}
        {{- end }}
  volumes:
    - name: backup
      persistentVolumeClaim: {claimName: {{ required "restore needs backup.claim" $root.Values.backup.claim | quote }}}
    {{- if .data }}
    - {name: data, persistentVolumeClaim: {claimName: data-{{ $name }}-0}}
    {{- end }}
    {{- if include "balsa.tls" $root }}
    # A restore may come before the Secret.
    - name: tls
      secret:
        optional: true
        {{- if include "balsa.secret" $root }}
        secretName: {{ include "balsa.secret" $root | quote }}
        {{- else if $root.Values.tlsSecret }}
        secretName: {{ quote $root.Values.tlsSecret }}
        items: [{key: backup.p12, path: backup.p12}, {key: trust.p12, path: trust.p12}, {key: password, path: password}]
        {{- else }}
        secretName: {{ $name }}-backup-tls
        items: {{ include "balsa.pemFiles" "backup" }}
        {{- end }}
    {{- end }}
{{- end }}

{{- define "balsa.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .Values.storage.className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: {storage: {{ .Values.storage.size }}}
{{- end }}
