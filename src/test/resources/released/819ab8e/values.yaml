# The name of the release names all objects: with balsa, the pods are balsa-0, balsa-1 and so on.
# Their addresses end in svc.cluster.local; the chart supports no other cluster domain.

# ../Dockerfile builds it.
image: balsa:1.0.0

# raft.cluster-id. Change it only for a restore.
clusterId: example

# 1, 3, 5 or 7. Before you lower it, run client.sh member remove. New pods become voters by themselves, but after you
# raise it from 1, delete the first pod: it admits no others until it has restarted.
replicas: 3

# The JVM needs memory beside its heap, and state on disk about 512 MiB more.
javaOptions: -Xmx1g
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}

# The volume of each pod. Kubernetes refuses a later change here: resize the claims themselves.
storage:
  size: 10Gi
  className: ""

# Whether the key-value store is on disk instead of the heap. Choose that beyond about a gigabyte.
stateOnDisk: false

# The Secret with trust.p12, password, and a POD.p12 for each pod. It turns TLS on, between the nodes and for HTTP.
# Without it, every pod that the NetworkPolicy admits may read, write and change the members.
tlsSecret: ""

# The Secret whose key "tokens" is the raft.http.token-file. It needs tlsSecret.
tokenSecret: ""

# More settings for all nodes, as one HOCON file: --set-file config=FILE. They have priority over those of the chart.
# Leave out cluster-id, TLS and ports, on which the probes and checks rely, and secrets: it goes into a ConfigMap.
config: ""

# How long a pod that was told to stop keeps running while the majority needs it. The default is a week.
maxStopSeconds: 604800

# Whether evictions, as by kubectl drain, take only one pod at a time.
disruptionBudget: true

# Whether two pods on one machine are only avoided (preferred) or forbidden (required). Zones are always preferred.
spread: preferred

networkPolicy:
  enabled: true
  # Who may connect, besides the nodes and the pods of this namespace with the label balsa-client=true. Add Prometheus.
  from: []

metrics:
  # The annotations prometheus.io/… on the pods.
  annotations: true
  # A PodMonitor for the Prometheus Operator. With TLS, tlsSecret needs authority.pem too.
  podMonitor: false

backup:
  # An existing PersistentVolumeClaim for the files. It turns the CronJob on. With TLS, tlsSecret needs backup.p12 too.
  claim: ""
  schedule: "0 3 * * *"
  # How many of the newest files stay.
  keep: 7

# A file in backup.claim, for helm template --show-only with templates/inspect.yaml and templates/restore.yaml.
restore: ""

# More fields for the spec of every pod, such as imagePullSecrets, nodeSelector, tolerations or priorityClassName.
pod:
  # For the Pod Security level restricted. Where the platform assigns users and groups, set the ids to null.
  securityContext:
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    runAsNonRoot: true
    seccompProfile: {type: RuntimeDefault}
