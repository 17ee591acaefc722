# Kubernetes: three nodes with a disk each. Dockerfile, beside this file, makes the image.
# HTTP has to listen at the address of the pod for the probes, and does not authenticate; nor does the port for nodes
# without raft.tls. The NetworkPolicy below lets only the nodes, and pods with the label balsa-client, reach either
# port, if the network of the cluster supports policies. Otherwise mount certificates, and use a token-file instead of
# the line that begins with anybody.
apiVersion: v1
kind: ConfigMap
metadata:
  name: balsa
data:
  cluster.conf: |
    raft {
      cluster-id = "example"
      data-dir = "/data"
      # Each pod takes its name from its host name. The first three found the cluster.
      discovery {
        address = "balsa-{n}.balsa.default.svc.cluster.local:7051"
        count = 3
        # More replicas become members by themselves. Before you lower replicas, run client.sh member remove.
        allow-join = on
      }
      http {
        host = "0.0.0.0"
        port = 8051
        anybody-on-the-network-may-do-anything = on
      }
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
# For clients over HTTP: http://balsa-http:8051/ leads to any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: balsa-http
spec:
  selector: {app: balsa}
  ports:
    - {name: http, port: 8051}
---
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
  selector:
    matchLabels: {app: balsa}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: balsa
spec:
  serviceName: balsa
  replicas: 3
  # Starts all pods at once: no founder is ready before all of them run.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: balsa}
  template:
    metadata:
      labels: {app: balsa}
    spec:
      # Otherwise a Service with the name raft-http would set RAFT_HTTP_PORT, which is a setting of a node.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      # The user of the image, who must be able to write to the disk.
      securityContext: {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001}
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
          image: balsa:0.2.0
          command: [/opt/balsa/bin/node.sh, /etc/balsa/cluster.conf]
          env:
            - {name: JAVA_OPTS, value: "-Xmx1g"}
          ports:
            - {name: raft, containerPort: 7051}
            - {name: http, containerPort: 8051}
          # Gives the node ten minutes to read its log when it starts.
          startupProbe:
            httpGet: {path: /alive, port: http}
            timeoutSeconds: 6
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /alive, port: http}
            timeoutSeconds: 6
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: http}
            timeoutSeconds: 6
          resources:
            requests: {cpu: 500m, memory: 2Gi}
            limits: {memory: 2Gi}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: conf, mountPath: /etc/balsa}
      volumes:
        - name: conf
          configMap: {name: balsa}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
