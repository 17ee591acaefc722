# The name of the release names all objects: with balsa, the pods are balsa-0, balsa-1 and so on.
# As a dependency it adds its own name or alias: shop-balsa-0. This value replaces either name; never change it later.
# The addresses end in svc.cluster.local; the chart supports no other cluster domain.
fullnameOverride: ""

# ../Dockerfile builds it.
image: balsa:2.0.0

# raft.cluster-id. Change it only for a restore.
clusterId: example

# 1, 3, 5 or 7. Pods join and leave the cluster by themselves.
replicas: 3

# Whether the pods may read their namespace and StatefulSet, and read and delete its pods. They need that to follow
# replicas, and to finish a rollback. The Role is for an account of their own, and for pod.serviceAccountName.
rbac: true

# For the node, not for client.sh in its pod. The JVM needs memory beside its heap, and state on disk about 512 MiB more.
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

# One shared secret protects both ports. Helm creates it once, as the Secret balsa-secret, and never changes or deletes
# it. helm template, and so Argo CD, creates none: the pods wait until you do. This value names a Secret of your own:
#   openssl rand -hex 32 | kubectl create secret generic NAME --from-file secret=/dev/stdin
existingSecret: ""

# Certificates in place of the shared secret: the Secret with trust.p12, password, and a POD.p12 for each pod.
tlsSecret: ""

# TLS with a Secret for each pod in place of tlsSecret: balsa-0-tls and so on, and balsa-backup-tls. Each has tls.crt,
# tls.key and ca.crt.
certManager:
  enabled: false
  # Such as {name: balsa}, an Issuer with an authority for this cluster alone. With it the chart creates the Certificates.
  issuerRef: {}

# The Secret whose key "tokens" is the raft.http.token-file. With the shared secret the default is balsa-app, which Helm
# creates with one token that may read and write.
tokenSecret: ""

# Runs without TLS and tokens. Every pod that reaches a node may then read, write and change the members.
anybodyOnTheNetworkMayDoAnything: false

# More settings for all nodes, as one HOCON file: --set-file config=FILE. They have priority over those of the chart.
# Leave out cluster-id, TLS and ports, on which the probes and checks rely, and secrets: it goes into an annotation.
config: ""

# How long a pod that was told to stop keeps running while the majority needs it. The default is a week.
maxStopSeconds: 604800

# Whether evictions, as by kubectl drain, take only one pod at a time.
disruptionBudget: true

# Whether two pods on one host are only avoided (preferred) or forbidden (required). Zones are always preferred.
spread: preferred

networkPolicy:
  enabled: true
  # Who may connect to HTTP at 8051, besides the pods of this namespace with the label balsa-client=true. Add Prometheus.
  from: []
  # Who may connect to the nodes' port 7051, besides the nodes. Only actor clients need that.
  actorClientsFrom: []

metrics:
  # The annotations prometheus.io/… on the pods.
  annotations: true
  # A PodMonitor for the Prometheus Operator. A tlsSecret needs authority.pem too.
  podMonitor: false
  # A PrometheusRule with the alerts. They cover all clusters, so one release needs it.
  prometheusRule: false
  # The labels of those two. For kube-prometheus-stack: {release: THE NAME OF ITS RELEASE}.
  labels: {}

backup:
  # An existing PersistentVolumeClaim for the files. It turns the CronJob on. A tlsSecret needs backup.p12 too.
  claim: ""
  # When summer time begins, some zones skip an hour between 23:00 and 04:00.
  schedule: "0 4 * * *"
  # How many of the newest files stay.
  keep: 7

# A file in backup.claim, for helm template. A Job restores it into an empty first volume, once for each clusterId.
restore: ""

# More labels and annotations for every pod, also those of Jobs.
podLabels: {}
podAnnotations: {}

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
