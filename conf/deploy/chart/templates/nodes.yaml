{{- $name := .Release.Name }}
{{- $scheme := include "balsa.scheme" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  serviceName: {{ $name }}
  # Before you lower this, run client.sh member remove for the pods that go. Afterwards delete their volume claims.
  replicas: {{ .Values.replicas }}
  # Starts all pods at once: none is ready without the others.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: {{ $name }}}
  template:
    metadata:
      labels: {app: {{ $name }}}
      annotations:
        balsa/settings: {{ include "balsa.settings" . | sha256sum | trunc 16 | quote }}
        {{- if .Values.metrics.annotations }}
        prometheus.io/scrape: "true"
        prometheus.io/port: "8051"
        prometheus.io/scheme: {{ $scheme }}
        {{- end }}
    spec:
      {{- include "balsa.pod" . | nindent 6 }}
      # The limit for preStop.
      terminationGracePeriodSeconds: {{ int .Values.maxStopSeconds }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: {{ $name }}}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.spread "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: {{ $name }}}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: {{ $name }}}
          {{- end }}
      containers:
        - name: balsa
          {{- include "balsa.container" . | nindent 10 }}
          command: [/opt/balsa/bin/node.sh, /etc/balsa/cluster.conf]
          env:
            - {name: JAVA_OPTS, value: {{ quote .Values.javaOptions }}}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            # For client.sh in this pod.
            - {name: RAFT_ENDPOINTS, value: "{{ $scheme }}://$(POD_NAME).{{ $name }}.$(POD_NAMESPACE).svc.cluster.local:8051"}
            {{- if .Values.tlsSecret }}
            {{- include "balsa.certificate" "$(POD_NAME)" | nindent 12 }}
            {{- end }}
          ports:
            - {name: raft, containerPort: 7051}
            - {name: http, containerPort: 8051}
          # A rollout deletes a pod even while another one is down. So the node keeps running until the majority can do
          # without it, and its log says what it waits for. Any end of the hook stops the node, so it asks other pods
          # too, and repeats a verb that has failed.
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - |
                    export JAVA_OPTS=-Xmx64m RAFT_ENDPOINTS="$RAFT_ENDPOINTS,{{ $scheme }}://{{ $name }}-http:8051"
                    ask() { /opt/balsa/bin/client.sh member await-stop "$POD_NAME" >/proc/1/fd/1 2>&1; }
                    ask || ask || ask
          # Gives the node ten minutes to read its log when it starts.
          startupProbe:
            httpGet: {path: /alive, port: http, scheme: {{ upper $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 6
            failureThreshold: 300
            terminationGracePeriodSeconds: 30
          livenessProbe:
            httpGet: {path: /alive, port: http, scheme: {{ upper $scheme }}}
            timeoutSeconds: 6
            failureThreshold: 6
            terminationGracePeriodSeconds: 30
          readinessProbe:
            httpGet: {path: /ready, port: http, scheme: {{ upper $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 6
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: conf, mountPath: /etc/balsa}
            {{- if .Values.tlsSecret }}
            - {name: tls, mountPath: /etc/balsa-tls}
            {{- end }}
            {{- if .Values.tokenSecret }}
            - {name: tokens, mountPath: /etc/balsa-tokens}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: conf, configMap: {name: {{ $name }}}}
        {{- with .Values.tlsSecret }}
        - {name: tls, secret: {secretName: {{ quote . }}}}
        {{- end }}
        {{- with .Values.tokenSecret }}
        - {name: tokens, secret: {secretName: {{ quote . }}}}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        {{- include "balsa.claim" . | nindent 8 }}
{{- if .Values.disruptionBudget }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: {{ $name }}}
{{- end }}
