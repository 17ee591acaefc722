# Kubernetes: three nodes with a disk each, for any namespace. Generated from the Helm chart in chart/, which has more.
# A Job creates their secret unless it exists. For two minutes, kubectl logs job/balsa-secret then says how to connect.
# The page kubernetes.md of the manual has the other tasks.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: balsa
  labels: {balsa/release: balsa}
spec:
  podSelector:
    matchLabels: {app: balsa}
  policyTypes: [Ingress]
  ingress:
    - ports: [{protocol: TCP, port: 7051}]
      from:
        - podSelector:
            matchLabels: {app: balsa}
    - ports: [{protocol: TCP, port: 8051}]
      from:
        - podSelector:
            matchLabels: {app: balsa}
        - podSelector:
            matchLabels: {balsa-client: "true"}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: balsa
  labels: {balsa/release: balsa}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: balsa}
---
# It stays beside pod.serviceAccountName, for the pods of earlier revisions.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: balsa
  labels: {balsa/release: balsa}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: balsa
  labels: {balsa/release: balsa}
data:
  # Keep the count equal to replicas, so that pods that lose their volumes together cannot bootstrap a second cluster.
  count.conf: |
    raft.discovery.count = 3
    raft.discovery.allow-join = on
  # Only the checks of an upgrade read this. The nodes have their settings in the annotation balsa/settings of the pods.
  cluster.conf: |
    raft.discovery.count = 3
    raft.discovery.allow-join = on
    namespace = "default"
    namespace = ${?POD_NAMESPACE}
    # Peers may use IPv4 or IPv6.
    pekko.remote.artery.bind.hostname = "0.0.0.0"
    raft {
      cluster-id = "example"
      data-dir = "/data"
      # Each pod takes its name from its host name.
      discovery.address = "balsa-{n}.balsa."${namespace}".svc.cluster.local:7051"
      http.host = "0.0.0.0"
      http.port = 8051
      tls.secret-file = "/etc/balsa-tls/secret"
      # The names of the Service, for clients with tokens.
      tls.extra-hosts = ["balsa-http", "balsa-http."${namespace}, "balsa-http."${namespace}".svc",
        "balsa-http."${namespace}".svc.cluster.local"]
    }
---
# A pod reads replicas and whether its namespace is deleted, and deletes an outdated pod that holds a rollout up.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: balsa
  labels: {balsa/release: balsa}
rules:
  - {apiGroups: [""], resources: [namespaces], verbs: [get]}
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [balsa], verbs: [get]}
  - apiGroups: [""]
    resources: [pods]
    resourceNames: [balsa-0, balsa-1, balsa-2, balsa-3, balsa-4, balsa-5, balsa-6]
    verbs: [get, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: balsa
  labels: {balsa/release: balsa}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: balsa}
subjects:
  - {kind: ServiceAccount, name: "balsa"}
---
# Gives each pod a name of its own, even while it is not ready: a node is ready only after it has found its peers.
apiVersion: v1
kind: Service
metadata:
  name: balsa
  labels: {balsa/release: balsa}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ipFamilyPolicy: PreferDualStack
  selector: {app: balsa}
  ports:
    - {name: raft, port: 7051, appProtocol: tcp}
    - {name: http, port: 8051, appProtocol: https}
---
# For clients: https://balsa-http:8051/ leads to any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: balsa-http
  labels: {balsa/release: balsa}
spec:
  ipFamilyPolicy: PreferDualStack
  selector: {app: balsa}
  ports:
    - {name: http, port: 8051, appProtocol: https}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: balsa
  labels: {balsa/release: balsa}
spec:
  serviceName: balsa
  # Change raft.discovery.count in the ConfigMap with it.
  replicas: 3
  # Starts all pods at once: none is ready without the others.
  podManagementPolicy: Parallel
  selector:
    # Nodes with and without the secret cannot talk. A selector is immutable, so Kubernetes refuses a rollout that would
    # mix them: delete the StatefulSet first. The volumes stay.
    matchLabels: {app: balsa, balsa/protection: secret}
  template:
    metadata:
      labels:
        app: balsa
        app.kubernetes.io/name: balsa
        balsa/protection: secret
      annotations:
        # The settings are part of the pod, so a node restarts with those of its own revision.
        balsa/settings: |
          include "/tmp/count.conf"
          namespace = "default"
          namespace = ${?POD_NAMESPACE}
          # Peers may use IPv4 or IPv6.
          pekko.remote.artery.bind.hostname = "0.0.0.0"
          raft {
            cluster-id = "example"
            data-dir = "/data"
            # Each pod takes its name from its host name.
            discovery.address = "balsa-{n}.balsa."${namespace}".svc.cluster.local:7051"
            http.host = "0.0.0.0"
            http.port = 8051
            tls.secret-file = "/etc/balsa-tls/secret"
            # The names of the Service, for clients with tokens.
            tls.extra-hosts = ["balsa-http", "balsa-http."${namespace}, "balsa-http."${namespace}".svc",
              "balsa-http."${namespace}".svc.cluster.local"]
          }
        kubectl.kubernetes.io/default-container: balsa
        prometheus.io/port: "8051"
        prometheus.io/scheme: https
        prometheus.io/scrape: "true"
    spec:
      # Otherwise a Service with the name raft-http would set RAFT_HTTP_PORT, which is a setting of a node.
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      automountServiceAccountToken: true
      serviceAccountName: balsa
      # The limit for preStop.
      terminationGracePeriodSeconds: 604800
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: balsa}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: balsa}
      containers:
        - name: balsa
          image: "balsa:2.0.0"
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          command:
            - sh
            - -c
            - |
              trap exit TERM
              conf=/etc/balsa domain=balsa.$POD_NAMESPACE.svc.cluster.local
              # Only the first pod can bootstrap a cluster. With an empty volume, it waits if a cluster may exist.
              while [ "$POD_NAME" = balsa-0 ] && ! ls "/data/$POD_NAME" 2>/dev/null | grep -qv '\.draft$'; do
                if [ -e $conf/restore ]; then
                  echo "$POD_NAME waits for the Job balsa-restore. If that has failed, see its log"
                elif ! grep -q allow-join $conf/count.conf && getent hosts balsa-1.$domain balsa-2.$domain | grep .; then
                  echo "$POD_NAME has no data, and will not bootstrap a cluster beside these pods. Raise replicas in the values"
                else
                  break
                fi
                sleep 10
              done
              # The copy outlasts a rollback to a chart without that file.
              cp $conf/count.conf /tmp/
              [ ! -e /etc/balsa-tokens/tokens ] || export RAFT_HTTP_TOKEN_FILE=/etc/balsa-tokens/tokens
              # Makes the members follow the pods, after each start and each change of a count above 1.
              (
                export JAVA_OPTS=-Xmx64m RAFT_ENDPOINTS="https://balsa-http:8051,$RAFT_ENDPOINTS"
                while sleep 10; do
                  count=`cat $conf/count.conf` || break
                  if [ "$count" != "$followed" ] && grep -q allow-join $conf/count.conf; then
                    /opt/balsa/bin/client.sh member await-vote "$POD_NAME" "$POD_NAME.$domain:7051"
                    case $? in 0) ;; 2) break ;; *) continue ;; esac
                  fi
                  followed=$count
                done
              ) &
              # An image of 1.0.0 knows only JAVA_OPTS.
              JAVA_OPTS="$NODE_JAVA_OPTS ${JAVA_OPTS:-}" NODE_JAVA_OPTS= exec /opt/balsa/bin/node.sh $conf/node.conf
          env:
            - {name: NODE_JAVA_OPTS, value: "-Xmx1g"}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            # For client.sh in this pod.
            - {name: RAFT_ENDPOINTS, value: "https://$(POD_NAME).balsa.$(POD_NAMESPACE).svc.cluster.local:8051"}
            - {name: RAFT_TLS_SECRET_FILE, value: /etc/balsa-tls/secret}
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
                    export JAVA_OPTS=-Xmx64m RAFT_ENDPOINTS="$RAFT_ENDPOINTS,https://balsa-http:8051"
                    ask() { /opt/balsa/bin/client.sh member await-stop "$POD_NAME" "$@" >/proc/1/fd/1 2>&1; }
                    for attempt in 1 2 3; do ! ask --in-stateful-set || exit 0; done
                    # An image of 1.0.0 lacks that option.
                    ask || ask || ask
          # Gives the node ten minutes to read its log when it starts.
          startupProbe:
            httpGet: {path: /alive, port: http, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 6
            failureThreshold: 300
            terminationGracePeriodSeconds: 30
          livenessProbe:
            httpGet: {path: /alive, port: http, scheme: HTTPS}
            timeoutSeconds: 6
            failureThreshold: 6
            terminationGracePeriodSeconds: 30
          readinessProbe:
            httpGet: {path: /ready, port: http, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 6
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 2Gi
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: conf, mountPath: /etc/balsa}
            - {name: tls, mountPath: /etc/balsa-tls}
            - {name: tokens, mountPath: /etc/balsa-tokens}
      volumes:
        - {name: tmp, emptyDir: {}}
        - name: conf
          projected:
            sources:
              - configMap: {name: balsa}
              - downwardAPI:
                  items: [{path: node.conf, fieldRef: {fieldPath: "metadata.annotations['balsa/settings']"}}]
        - {name: tls, secret: {secretName: "balsa-secret"}}
        - {name: tokens, secret: {secretName: "balsa-app", optional: true}}
  volumeClaimTemplates:
    # The API server adds apiVersion and kind, so without them Argo CD can see a difference for ever.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
---
# The rest creates the Secret, which Helm would do itself. With a Secret of your own, you may leave it out.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: balsa-secret
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: balsa-secret
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: balsa-secret
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: balsa-secret}
subjects:
  - {kind: ServiceAccount, name: balsa-secret}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: balsa-secret
spec:
  # A Job is immutable, so it deletes itself. To apply another image sooner, run: kubectl delete job balsa-secret
  activeDeadlineSeconds: 600
  ttlSecondsAfterFinished: 120
  template:
    spec:
      serviceAccountName: balsa-secret
      restartPolicy: Never
      securityContext: {runAsUser: 10001, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: secret
          image: "balsa:2.0.0"
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          resources:
            requests: {cpu: 10m, memory: 64Mi}
            limits: {memory: 64Mi}
          command:
            - sh
            - -ec
            - |
              cd /var/run/secrets/kubernetes.io/serviceaccount
              namespace=$(cat namespace) secret=$(head -c 32 /dev/urandom | base64 | base64 -w0)
              # Arguments are visible on the host, so the request goes through standard input. The response has the secret.
              status=$(curl -sS --max-time 30 --cacert ca.crt --output /dev/null --write-out '%{http_code}' --config - <<END
              url = "https://kubernetes.default.svc/api/v1/namespaces/$namespace/secrets"
              header = "Authorization: Bearer $(cat token)"
              header = "Content-Type: application/yaml"
              data = "{apiVersion: v1, kind: Secret, metadata: {name: balsa-secret}, data: {secret: $secret}}"
              END
              )
              case $status in
                201) echo "Created the Secret balsa-secret." ;;
                409) echo "Kept the existing Secret balsa-secret." ;;
                *) echo "Kubernetes responded with $status. Create balsa-secret yourself; see kubernetes.md."; exit 1 ;;
              esac
              cat <<END
              Its holder is an admin. When the pods are ready:
                kubectl -n $namespace exec balsa-0 -- /opt/balsa/bin/client.sh status
              Pods with the label balsa-client=true, and with that Secret at /balsa, connect like this:
                /opt/balsa/bin/client.sh --endpoints https://balsa-http.$namespace.svc:8051 --secret-file /balsa/secret status
              For applications that must not be admins, kubernetes.md says how to add a token.
              END
