{{- /*
A random value is rendered only if Helm sees that its Secret is missing. For helm template even a list is empty, so no
tool that renders again and again gets a new secret each time. As hooks, the Secrets are not part of the release: no
upgrade, rollback or uninstall touches them, and they outlast it as the volumes do.
*/}}
{{- define "balsa.newSecret" }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ first . }}
  annotations: {helm.sh/hook: "pre-install,pre-upgrade"}
stringData:
  {{- toYaml (last .) | nindent 2 }}
{{- end }}

{{- $namespace := .Release.Namespace }}
{{- $secret := include "balsa.secret" . }}
{{- $app := include "balsa.app" . }}
{{- if and $secret (lookup "v1" "Service" $namespace "") }}
{{- if not (or .Values.existingSecret (lookup "v1" "Secret" $namespace $secret)) }}
{{- include "balsa.newSecret" (list $secret (dict "secret" (print (randBytes 32) "\n"))) }}
{{- end }}
{{- if and $app (not (lookup "v1" "Secret" $namespace $app)) }}
{{- $token := randAlphaNum 43 }}
{{- include "balsa.newSecret" (list $app (dict "token" $token "tokens" (printf "write app %s\n" $token))) }}
{{- end }}
{{- end }}
