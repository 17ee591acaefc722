{{- /* No part of a release: a restore that ran again, for a lost volume, would found a second cluster. */}}
{{- if .Values.restore }}
{{- $name := .Release.Name -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-0
  namespace: {{ quote .Release.Namespace }}
  labels: {app: {{ $name }}}
spec:
  {{- include "balsa.claim" . | nindent 2 }}
---
# Makes the first pod the only member of a new cluster. The others join it with empty volumes.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-restore
  namespace: {{ quote .Release.Namespace }}
spec:
  backoffLimit: 0
  template:
    spec:
      {{- include "balsa.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: restore
          {{- include "balsa.container" . | nindent 10 }}
          {{- include "balsa.jobResources" . | nindent 10 }}
          command:
            - /opt/balsa/bin/client.sh
            - backup
            - restore
            - /backup/{{ .Values.restore }}
            - --data=/data
            - --node={{ $name }}-0
            - --new-cluster-id={{ .Values.clusterId }}
            - --peers={{ $name }}-0={{ $name }}-0.{{ $name }}.{{ .Release.Namespace }}.svc.cluster.local:7051
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: backup, mountPath: /backup}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: data-{{ $name }}-0}}
        - {name: backup, persistentVolumeClaim: {claimName: {{ required "restore needs backup.claim" .Values.backup.claim | quote }}}}
{{- end }}
