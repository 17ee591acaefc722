{{- if .Values.backup.claim }}
{{- $name := .Release.Name -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A backup that hangs would keep all later ones from starting.
      activeDeadlineSeconds: 21600
      template:
        metadata:
          labels: {balsa-client: "true"}
        spec:
          {{- include "balsa.pod" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "balsa.container" . | nindent 14 }}
              {{- include "balsa.jobResources" . | nindent 14 }}
              workingDir: /backup
              # Old files go only after the new one was checked, and never those of another cluster id.
              command:
                - sh
                - -ec
                - |
                  /opt/balsa/bin/client.sh --timeout 60s backup save "$PREFIX-`date -u +%Y%m%dT%H%M%SZ`.backup"
                  ls -r "$PREFIX"-????????T??????Z.backup | tail -n +{{ add1 .Values.backup.keep }} | xargs rm -fv
              env:
                - {name: PREFIX, value: "{{ $name }}-{{ .Values.clusterId }}"}
                - {name: RAFT_ENDPOINTS, value: "{{ include "balsa.scheme" . }}://{{ $name }}-http:8051"}
                {{- if .Values.tlsSecret }}
                {{- include "balsa.certificate" "backup" | nindent 16 }}
                {{- end }}
              volumeMounts:
                - {name: backup, mountPath: /backup}
                {{- if .Values.tlsSecret }}
                - {name: tls, mountPath: /etc/balsa-tls}
                {{- end }}
          volumes:
            - {name: backup, persistentVolumeClaim: {claimName: {{ quote .Values.backup.claim }}}}
            {{- with .Values.tlsSecret }}
            - name: tls
              secret:
                secretName: {{ quote . }}
                items:
                  - {key: backup.p12, path: backup.p12}
                  - {key: trust.p12, path: trust.p12}
                  - {key: password, path: password}
            {{- end }}
{{- end }}
