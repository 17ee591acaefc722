{{- if include "balsa.rbac" . }}
{{- $name := include "balsa.name" . -}}
# It stays beside pod.serviceAccountName, for the pods of earlier revisions.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: { {{- include "balsa.label" . -}} }
---
# A pod reads replicas and whether its namespace is deleted, and deletes an outdated pod that holds a rollout up.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels: { {{- include "balsa.label" . -}} }
rules:
  - {apiGroups: [""], resources: [namespaces], verbs: [get]}
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $name }}], verbs: [get]}
  - apiGroups: [""]
    resources: [pods]
    resourceNames: [{{ range until 7 }}{{ if . }}, {{ end }}{{ $name }}-{{ . }}{{ end }}]
    verbs: [get, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels: { {{- include "balsa.label" . -}} }
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  {{- range list $name (.Values.pod).serviceAccountName | compact | uniq }}
  - {kind: ServiceAccount, name: {{ quote . }}}
  {{- end }}
{{- end }}
