# Gives each pod a name of its own, even while it is not ready: a node is ready only after it has found its peers.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: {{ .Release.Name }}}
  ports:
    - {name: raft, port: 7051}
    - {name: http, port: 8051}
---
# For clients: {{ include "balsa.scheme" . }}://{{ .Release.Name }}-http:8051/ leads to any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-http
spec:
  selector: {app: {{ .Release.Name }}}
  ports:
    - {name: http, port: 8051}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
spec:
  podSelector:
    matchLabels: {app: {{ .Release.Name }}}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: {{ .Release.Name }}}
        - podSelector:
            matchLabels: {balsa-client: "true"}
        {{- with .Values.networkPolicy.from }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
