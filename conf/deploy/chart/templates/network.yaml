{{- $name := include "balsa.name" . }}
{{- $scheme := include "balsa.scheme" . -}}
# Gives each pod a name of its own, even while it is not ready: a node is ready only after it has found its peers.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: { {{- include "balsa.label" . -}} }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ipFamilyPolicy: PreferDualStack
  selector: {app: {{ $name }}}
  ports:
    - {name: raft, port: 7051, appProtocol: tcp}
    - {name: http, port: 8051, appProtocol: {{ $scheme }}}
---
# For clients: {{ $scheme }}://{{ $name }}-http:8051/ leads to any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-http
  labels: { {{- include "balsa.label" . -}} }
spec:
  ipFamilyPolicy: PreferDualStack
  selector: {app: {{ $name }}}
  ports:
    - {name: http, port: 8051, appProtocol: {{ $scheme }}}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: { {{- include "balsa.label" . -}} }
spec:
  podSelector:
    matchLabels: {app: {{ $name }}}
  policyTypes: [Ingress]
  ingress:
    - ports: [{protocol: TCP, port: 7051}]
      from:
        - podSelector:
            matchLabels: {app: {{ $name }}}
        {{- with .Values.networkPolicy.actorClientsFrom }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    - ports: [{protocol: TCP, port: 8051}]
      from:
        - podSelector:
            matchLabels: {app: {{ $name }}}
        - podSelector:
            matchLabels: {balsa-client: "true"}
        {{- with .Values.networkPolicy.from }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
