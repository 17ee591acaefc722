{{- if (.Values.certManager).issuerRef }}
{{- $name := include "balsa.name" . }}
{{- $owners := until (int .Values.replicas) | toStrings }}
{{- range .Values.backup.claim | empty | ternary $owners (append $owners "backup") }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-{{ . }}
  labels: { {{- include "balsa.label" $ -}} }
spec:
  secretName: {{ $name }}-{{ . }}-tls
  issuerRef:
    {{- toYaml $.Values.certManager.issuerRef | nindent 4 }}
  privateKey: {algorithm: ECDSA, rotationPolicy: Always}
  usages: [digital signature, server auth, client auth]
  {{- if eq . "backup" }}
  uris: ["urn:balsa:admin:backup"]
  {{- else }}
  uris: ["urn:balsa:node:{{ $name }}-{{ . }}"]
  dnsNames:
    - {{ $name }}-{{ . }}.{{ $name }}.{{ $.Release.Namespace }}.svc.cluster.local
    - {{ $name }}-http
    - {{ $name }}-http.{{ $.Release.Namespace }}
    - {{ $name }}-http.{{ $.Release.Namespace }}.svc
    - {{ $name }}-http.{{ $.Release.Namespace }}.svc.cluster.local
  {{- end }}
{{- end }}
{{- end }}
