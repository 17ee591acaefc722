# Three instances of a Spring Boot application, each with a node inside. The image shop:1 runs the application, which has
# Balsa's starter, Actuator and a web server at port 8080. The pods wait until you have created their secret:
#   openssl rand -hex 32 | kubectl create secret generic shop-secret --from-file secret=/dev/stdin
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop
data:
  application.yml: |
    balsa:
      cluster-id: shop
      data-dir: /data
      discovery:
        address: shop-{n}.shop:7051
        # The same as replicas.
        count: 3
  # Otherwise the JVM keeps the old address of a pod for 30 s, and "no such name" for 10 s.
  java.security: |
    networkaddress.cache.ttl=1
    networkaddress.cache.negative.ttl=1
---
# Gives each pod a name of its own, even while it is not ready: a node is ready only after it has found its peers.
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  # A node listens at its IPv4 address if it has one, so DNS must have that too.
  ipFamilyPolicy: PreferDualStack
  selector: {app: shop}
  ports:
    - {name: raft, port: 7051}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shop
spec:
  podSelector:
    matchLabels: {app: shop}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 7051
      from:
        - podSelector:
            matchLabels: {app: shop}
    - ports:
        - port: web
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: shop}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop
spec:
  serviceName: shop
  replicas: 3
  # Starts all pods at once: none is ready without the others.
  podManagementPolicy: Parallel
  # Nodes with and without the secret cannot talk. A selector is immutable, so Kubernetes refuses a rollout that would
  # mix them: delete the StatefulSet first. The volumes stay.
  selector:
    matchLabels: {app: shop, balsa/protection: secret}
  template:
    metadata:
      labels: {app: shop, balsa/protection: secret}
    spec:
      enableServiceLinks: false
      # Spring waits 30 s for running requests and jobs, and the node needs its own time after that.
      terminationGracePeriodSeconds: 60
      securityContext: {runAsUser: 10001, fsGroup: 10001, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: shop
          image: shop:1
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          env:
            - {name: RAFT_TLS_SECRET_FILE, value: /etc/shop-secret/secret}
            - {name: SPRING_CONFIG_ADDITIONALLOCATION, value: /etc/shop/}
            - {name: JDK_JAVA_OPTIONS, value: -Djava.security.properties=/etc/shop/java.security}
          ports:
            - {name: web, containerPort: 8080}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: web}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: web}
            timeoutSeconds: 6
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: web}
            periodSeconds: 2
            timeoutSeconds: 6
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: conf, mountPath: /etc/shop}
            - {name: secret, mountPath: /etc/shop-secret}
      volumes:
        - {name: conf, configMap: {name: shop}}
        - {name: secret, secret: {secretName: shop-secret}}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
