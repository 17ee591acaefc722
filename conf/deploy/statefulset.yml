# Kubernetes: three nodes with a disk each, for any namespace. Generated from the Helm chart in chart/, which has more.
# There is neither TLS nor a token. The NetworkPolicy lets only the nodes, and pods with the label balsa-client=true,
# connect, if the network of the cluster supports policies. The page kubernetes.md of the manual has the tasks.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: balsa
spec:
  podSelector:
    matchLabels: {app: balsa}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: balsa}
        - podSelector:
            matchLabels: {balsa-client: "true"}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: balsa
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: balsa}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: balsa
data:
  cluster.conf: |
    namespace = "default"
    namespace = ${?POD_NAMESPACE}
    # Keep this equal to replicas, so that pods that lose their volumes together cannot found a second cluster.
    raft.discovery.count = 3
    raft {
      cluster-id = "example"
      data-dir = "/data"
      # Each pod takes its name from its host name.
      discovery.address = "balsa-{n}.balsa."${namespace}".svc.cluster.local:7051"
      discovery.allow-join = on
      http.host = "0.0.0.0"
      http.port = 8051
      http.anybody-on-the-network-may-do-anything = on
    }
---
# Gives each pod a name of its own, even while it is not ready: a node is ready only after it has found its peers.
apiVersion: v1
kind: Service
metadata:
  name: balsa
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: balsa}
  ports:
    - {name: raft, port: 7051}
    - {name: http, port: 8051}
---
# For clients: http://balsa-http:8051/ leads to any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: balsa-http
spec:
  selector: {app: balsa}
  ports:
    - {name: http, port: 8051}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: balsa
spec:
  serviceName: balsa
  # Before you lower this, run client.sh member remove for the pods that go. Afterwards delete their volume claims.
  replicas: 3
  # Starts all pods at once: none is ready without the others.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: balsa}
  template:
    metadata:
      labels: {app: balsa}
      annotations:
        balsa/settings: "49829a5b1269842d"
        prometheus.io/scrape: "true"
        prometheus.io/port: "8051"
        prometheus.io/scheme: http
    spec:
      # Otherwise a Service with the name raft-http would set RAFT_HTTP_PORT, which is a setting of a node.
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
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
          image: "balsa:1.1.0"
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          command: [/opt/balsa/bin/node.sh, /etc/balsa/cluster.conf]
          env:
            - {name: JAVA_OPTS, value: "-Xmx1g"}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            # For client.sh in this pod.
            - {name: RAFT_ENDPOINTS, value: "http://$(POD_NAME).balsa.$(POD_NAMESPACE).svc.cluster.local:8051"}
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
                    export JAVA_OPTS=-Xmx64m RAFT_ENDPOINTS="$RAFT_ENDPOINTS,http://balsa-http:8051"
                    ask() { /opt/balsa/bin/client.sh member await-stop "$POD_NAME" >/proc/1/fd/1 2>&1; }
                    ask || ask || ask
          # Gives the node ten minutes to read its log when it starts.
          startupProbe:
            httpGet: {path: /alive, port: http, scheme: HTTP}
            periodSeconds: 2
            timeoutSeconds: 6
            failureThreshold: 300
            terminationGracePeriodSeconds: 30
          livenessProbe:
            httpGet: {path: /alive, port: http, scheme: HTTP}
            timeoutSeconds: 6
            failureThreshold: 6
            terminationGracePeriodSeconds: 30
          readinessProbe:
            httpGet: {path: /ready, port: http, scheme: HTTP}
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
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: conf, configMap: {name: balsa}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
