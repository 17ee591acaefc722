{{- /* No part of a release: it reads every byte of a backup, before a restore deletes the present data. */}}
{{- if .Values.restore -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-inspect
  namespace: {{ quote .Release.Namespace }}
spec:
  backoffLimit: 0
  template:
    spec:
      {{- include "balsa.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: inspect
          {{- include "balsa.container" . | nindent 10 }}
          {{- include "balsa.jobResources" . | nindent 10 }}
          command: [/opt/balsa/bin/client.sh, backup, inspect, /backup/{{ .Values.restore }}]
          volumeMounts: [{name: backup, mountPath: /backup}]
      volumes: [{name: backup, persistentVolumeClaim: {claimName: {{ quote .Values.backup.claim }}}}]
{{- end }}
