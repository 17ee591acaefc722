{{- $name := include "balsa.name" . }}
{{- $rbac := include "balsa.rbac" . }}
{{- $secret := include "balsa.secret" . }}
{{- $app := include "balsa.app" . }}
{{- $scheme := include "balsa.scheme" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: { {{- include "balsa.label" . -}} }
spec:
  serviceName: {{ $name }}
  # Change raft.discovery.count in the ConfigMap with it.
  replicas: {{ .Values.replicas }}
  # Starts all pods at once: none is ready without the others.
  podManagementPolicy: Parallel
  selector:
    {{- if $secret }}
    # Nodes with and without the secret cannot talk. A selector is immutable, so Kubernetes refuses a rollout that would
    # mix them: delete the StatefulSet first. The volumes stay.
    matchLabels: {app: {{ $name }}, balsa/protection: secret}
    {{- else }}
    matchLabels: {app: {{ $name }}}
    {{- end }}
  template:
    metadata:
      labels:
        {{- $labels := merge (dict "app" $name) (.Values.podLabels | default dict) (dict "app.kubernetes.io/name" "balsa") }}
        {{- if $secret }}{{ $_ := set $labels "balsa/protection" "secret" }}{{ end }}
        {{- toYaml $labels | nindent 8 }}
      annotations:
        # The settings are part of the pod, so a node restarts with those of its own revision.
        balsa/settings: |
          include "/tmp/count.conf"
          {{- include "balsa.settings" . | nindent 10 }}
        {{- $annotations := dict "kubectl.kubernetes.io/default-container" "balsa" }}
        {{- if .Values.metrics.annotations }}
        {{- $_ := merge $annotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" "8051" "prometheus.io/scheme" $scheme) }}
        {{- end }}
        {{- toYaml (merge dict (.Values.podAnnotations | default dict) $annotations) | nindent 8 }}
    spec:
      {{- include "balsa.pod" . | nindent 6 }}
      automountServiceAccountToken: {{ not (empty $rbac) }}
      {{- if and $rbac (not (.Values.pod).serviceAccountName) }}
      serviceAccountName: {{ $name }}
      {{- end }}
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
          command:
            - sh
            - -c
            - |
              trap exit TERM
              conf=/etc/balsa domain={{ $name }}.$POD_NAMESPACE.svc.cluster.local
              # Only the first pod can bootstrap a cluster. With an empty volume, it waits if a cluster may exist.
              while [ "$POD_NAME" = {{ $name }}-0 ] && ! ls "/data/$POD_NAME" 2>/dev/null | grep -qv '\.draft$'; do
                if [ -e $conf/restore ]; then
                  echo "$POD_NAME waits for the Job {{ $name }}-restore. If that has failed, see its log"
                elif ! grep -q allow-join $conf/count.conf && getent hosts {{ $name }}-1.$domain {{ $name }}-2.$domain | grep .; then
                  echo "$POD_NAME has no data, and will not bootstrap a cluster beside these pods. Raise replicas in the values"
                else
                  break
                fi
                sleep 10
              done
              # The copy outlasts a rollback to a chart without that file.
              cp $conf/count.conf /tmp/
              {{- if $app }}
              [ ! -e /etc/balsa-tokens/tokens ] || export RAFT_HTTP_TOKEN_FILE=/etc/balsa-tokens/tokens
              {{- end }}
              {{- if $rbac }}
              # Makes the members follow the pods, after each start and each change of a count above 1.
              (
                export JAVA_OPTS=-Xmx64m RAFT_ENDPOINTS="{{ $scheme }}://{{ $name }}-http:8051,$RAFT_ENDPOINTS"
                while sleep 10; do
                  count=`cat $conf/count.conf` || break
                  if [ "$count" != "$followed" ] && grep -q allow-join $conf/count.conf; then
                    /opt/balsa/bin/client.sh member await-vote "$POD_NAME" "$POD_NAME.$domain:7051"
                    case $? in 0) ;; 2) break ;; *) continue ;; esac
                  fi
                  followed=$count
                done
              ) &
              {{- end }}
              # An image of 1.0.0 knows only JAVA_OPTS.
              JAVA_OPTS="$NODE_JAVA_OPTS ${JAVA_OPTS:-}" NODE_JAVA_OPTS= exec /opt/balsa/bin/node.sh $conf/node.conf
          env:
            - {name: NODE_JAVA_OPTS, value: {{ quote .Values.javaOptions }}}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            # For client.sh in this pod.
            - {name: RAFT_ENDPOINTS, value: "{{ $scheme }}://$(POD_NAME).{{ $name }}.$(POD_NAMESPACE).svc.cluster.local:8051"}
            {{- if include "balsa.tls" . }}
            {{- include "balsa.credentials" (list . "$(POD_NAME)") | trim | nindent 12 }}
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
                    # A forced deletion ends the pod within this time. The node needs its CPU to hand over until then.
                    sleep 5
                    export JAVA_OPTS=-Xmx64m RAFT_ENDPOINTS="$RAFT_ENDPOINTS,{{ $scheme }}://{{ $name }}-http:8051"
                    ask() { /opt/balsa/bin/client.sh member await-stop "$POD_NAME" "$@" >/proc/1/fd/1 2>&1; }
                    {{- if $rbac }}
                    for attempt in 1 2 3; do ! ask --in-stateful-set || exit 0; done
                    # An image of 1.0.0 lacks that option.
                    {{- end }}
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
            {{- if include "balsa.tls" . }}
            - {name: tls, mountPath: /etc/balsa-tls}
            {{- end }}
            {{- if or $app .Values.tokenSecret }}
            - {name: tokens, mountPath: /etc/balsa-tokens}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - name: conf
          projected:
            sources:
              - configMap: {name: {{ $name }}}
              - downwardAPI:
                  items: [{path: node.conf, fieldRef: {fieldPath: "metadata.annotations['balsa/settings']"}}]
        {{- if include "balsa.certManager" . }}
        # All pods have one template, and it must not change with replicas.
        - name: tls
          projected:
            sources:
              {{- range until 7 }}
              - secret:
                  name: {{ $name }}-{{ . }}-tls
                  optional: true
                  items: {{ include "balsa.pemFiles" (printf "%s-%d" $name .) }}
              {{- end }}
        {{- end }}
        {{- with $secret | default .Values.tlsSecret }}
        - {name: tls, secret: {secretName: {{ quote . }}}}
        {{- end }}
        {{- with $app }}
        - {name: tokens, secret: {secretName: {{ quote . }}, optional: true}}
        {{- end }}
        {{- with .Values.tokenSecret }}
        - {name: tokens, secret: {secretName: {{ quote . }}}}
        {{- end }}
  volumeClaimTemplates:
    # The API server adds apiVersion and kind, so without them Argo CD can see a difference for ever.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        {{- include "balsa.claim" . | nindent 8 }}
{{- if .Values.disruptionBudget }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: { {{- include "balsa.label" . -}} }
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: {{ $name }}}
{{- end }}
