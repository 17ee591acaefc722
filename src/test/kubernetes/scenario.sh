#!/usr/bin/env bash
# Takes the Helm chart through the life of a cluster: src/test/kubernetes/scenario.sh [STEP ...]
# It uses the Kubernetes that kubectl reaches, and needs helm, a JDK, and a default StorageClass with 12 volumes.
#
# Steps: install upgrade pod-down bad-image lost-volume scale certificates delete-all restore remove manifest single
# Without STEP all run, and the first failure ends the run. After install, each of the others can run by itself.
# The last two need no install. They have a namespace each, and small clusters without TLS.
#
#   IMAGE           the image under test (that of the chart's values)
#   RELEASED_IMAGE  the image of the last release, with which install begins (balsa:released)
#   STATE_MB        the size of the state (1000)
#   MAX_PAUSE_MS    the longest time between two acknowledged writes while a majority can run (5000)
#   VALUES          a file with more values for the chart, such as storage or pod
#   NAMESPACE       is created by install, and deleted by remove (balsa-scenario)
#
# The nodes have TLS, state on disk, and 500m each. One pod increments a counter and another holds a lock, both through
# the Service. After each step the counter must have counted without a gap, and the lock must have its first fence.
set -euo pipefail
cd "$(dirname "$0")/../../.."

default_image=$(sed -n 's/^image: //p' conf/deploy/chart/values.yaml)
image=${IMAGE:-$default_image} released=${RELEASED_IMAGE:-balsa:released} state_mb=${STATE_MB:-1000}
max_pause=${MAX_PAUSE_MS:-5000} ns=${NAMESPACE:-balsa-scenario}
chart=conf/deploy/chart work=target/kubernetes/$ns limit=1800
steps='install upgrade pod-down bad-image lost-volume scale certificates delete-all restore remove manifest single'

fail() { echo "scenario: $*" >&2; exit 1; }
k() { kubectl --namespace "$ns" "$@"; }
change() { helm upgrade balsa $chart --namespace "$ns" --reuse-values "$@" >/dev/null; }
in_pod() { k exec "$1" -- /opt/balsa/bin/client.sh "${@:2}"; }
client() { k exec -i shell -- /opt/balsa/bin/client.sh --timeout 120s "$@"; }
field() { k get "$1" --output "jsonpath={$2}" 2>/dev/null; }

# await WHAT COMMAND...: repeats the command until it succeeds.
await() {
    local end=$((SECONDS + limit))
    until "${@:2}" >/dev/null 2>&1; do
        ((SECONDS < end)) || fail "not within $limit s: $1"
        sleep 4
    done
}

logged() { k logs "$1" | grep -F -- "$2"; }
is() { [ "$(field "$1" "$2")" = "$3" ]; }
is_ready() { is "pod/$1" '.status.conditions[?(@.type=="Ready")].status' True; }
is_unready() { ! is_ready "$1"; }

# has_settled COUNT: that many pods are ready, of the newest revision, and not about to stop.
has_settled() {
    local pod revision
    is sts/balsa .status.observedGeneration "$(field sts/balsa .metadata.generation)" || return 1
    revision=$(field sts/balsa .status.updateRevision)
    pod='{.metadata.labels.controller-revision-hash}{.metadata.deletionTimestamp} {.status.containerStatuses[0].ready}'
    [ "$(k get pods --selector app=balsa --output "jsonpath={range .items[*]}$pod{'\n'}{end}")" = \
        "$(for _ in $(seq "$1"); do echo "$revision true"; done)" ]
}

# has_voters COUNT: asks the pod shell, or with the command in $ask.
has_voters() {
    [ "$(${ask:-client} -o text member list | cut -f3 | xargs)" = "$(for _ in $(seq "$1"); do echo yes; done | xargs)" ]
}

# A new member may be ready a moment before it has its vote.
settle() {
    await "$1 pods are ready" has_settled "$1"
    limit=60 await "the voters are those $1 pods" has_voters "$1"
}

# ---- The clients ----

# start NAME SCRIPT: a pod that runs the script, and has the administrator's token.
start() {
    k delete pod "$1" --ignore-not-found >/dev/null
    k create -f - >/dev/null <<END
apiVersion: v1
kind: Pod
metadata: {name: $1, labels: {balsa-client: "true"}}
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: client
      image: $image
      command: [sh, -c, '$2']
      resources: {requests: {cpu: 100m}}
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      env:
        - {name: JAVA_OPTS, value: -Xmx128m}
        - {name: RAFT_ENDPOINTS, value: "https://balsa-http:8051"}
        - {name: RAFT_CLIENT_TOKEN_FILE, value: /secret/token}
        - {name: RAFT_TLS_TRUST_STORE, value: /secret/authority.pem}
      volumeMounts: [{name: secret, mountPath: /secret}]
  volumes: [{name: secret, secret: {secretName: client}}]
END
    await "$1 runs" is "pod/$1" .status.phase Running
}

start_writer() {
    start writer 'while sleep 0.2; do echo incr counter; done | /opt/balsa/bin/client.sh -o text --timeout 30m'
    await "the first write" has_written_after 0
    written | wc -l >"$work/judged"
}

start_holder() {
    local program='sh -c "printenv BALSA_FENCE; sleep 7d"'
    start holder "/opt/balsa/bin/client.sh --timeout 120s lock --ttl $((3 * max_pause))ms job -- $program"
    await "the lock" eval 'k logs holder | grep -x "[0-9][0-9]*"'
}

# Prints the time and the sum of each acknowledged increment.
written() { k logs writer --timestamps | grep -E '^[^ ]+ [0-9]+$'; }
has_written_after() { (($(written | wc -l) > $1)); }

# A lost increment would repeat a sum, and one that was applied twice would leave one out.
check_writes() {
    await "more writes" has_written_after "$(($(written | wc -l) + 5))"
    written >"$work/written"
    awk 'NR > 1 && $2 != last + 1 { print last " is followed by " $2; exit 1 } { last = $2 }' "$work/written" ||
        fail "the counter is wrong"
    pause=$(tail -n "+$(cat "$work/judged")" "$work/written" | cut -d' ' -f1 | date -f - +%s%3N |
        awk 'NR > 1 && $1 - last > most { most = $1 - last } { last = $1 } END { print most + 0 }')
    wc -l <"$work/written" >"$work/judged"
    echo "  $(wc -l <"$work/written") writes, none lost; the longest pause of this step was $pause ms"
}

check_service() {
    check_writes
    ((pause <= max_pause)) || fail "writes have paused for more than $max_pause ms"
    is pod/holder .status.phase Running || fail "the lock was lost: $(k logs holder)"
    [ "$(client -o text locks job | cut -f3)" = "$(k logs holder | grep -x '[0-9][0-9]*')" ] ||
        fail "the lock has another fence"
}

# Each value has 256 KiB of random letters. The checksum is taken from what is sent.
fill() {
    k exec shell -- sh -ec "for n in \$(seq $((state_mb * 4))); do
            echo put fill/\$n x\$(head -c 196608 /dev/urandom | base64 -w0)
        done | tee /tmp/sent | /opt/balsa/bin/client.sh --timeout 120s >/dev/null
        cut -d' ' -f3 /tmp/sent | tr -d '\n' | cksum; rm /tmp/sent" >"$work/checksum"
}

# Each of the three pods reads a third of the values from its own copy, and verify compares the copies.
check_state() {
    local keys=$((state_mb * 4))
    k exec shell -- sh -c "for n in 0 1 2; do
            seq -f 'get --consistency stale fill/%.0f' \$((n * $keys / 3 + 1)) \$(((n + 1) * $keys / 3)) |
                RAFT_ENDPOINTS=https://balsa-\$n.balsa.$ns.svc.cluster.local:8051 \
                    /opt/balsa/bin/client.sh -o text --timeout 120s >/tmp/read\$n &
        done; wait; cat /tmp/read? | tr -d '\n' | cksum; rm /tmp/read?" | cmp -s - "$work/checksum" ||
        fail "the values are not those that were written"
    client verify >/dev/null || fail "the replicas differ"
}

# ---- Secrets ----

# issue FOLDER DAYS create|replace: certificates for five pods and the backup, as the Secret balsa-tls.
issue() {
    local pod
    for pod in balsa-{0..4}; do
        bin/certs.sh --dir "$1" --days "$2" node "$pod" "$pod.balsa.$ns.svc.cluster.local" balsa-http "balsa-http.$ns.svc"
    done >/dev/null
    bin/certs.sh --dir "$1" --days "$2" client backup >/dev/null
    mkdir "$1/secret"
    cp "$1"/{balsa-*.p12,backup.p12,trust.p12,password,authority.pem} "$1/secret"
    k create secret generic balsa-tls --from-file "$1/secret" --dry-run=client -o yaml | k "$3" -f - >/dev/null
}

secrets() {
    bin/certs.sh --dir "$work/certs" authority >/dev/null
    issue "$work/certs" 30 create
    (umask 077 && od -An -N16 -tx1 /dev/urandom | tr -d ' \n' >"$work/token" &&
        echo "admin scenario $(cat "$work/token")" >"$work/tokens")
    k create secret generic balsa-tokens --from-file "$work/tokens" >/dev/null
    k create secret generic client --from-file "$work/token" --from-file "$work/certs/authority.pem" >/dev/null
}

# ---- The steps ----

step_install() {
    kubectl create namespace "$ns" >/dev/null
    kubectl label namespace "$ns" pod-security.kubernetes.io/enforce=restricted >/dev/null
    rm -rf "$work" && mkdir -p "$work"
    secrets
    k create -f - >/dev/null <<END
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: backups},
 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}}
END
    cat >"$work/values.yaml" <<END
stateOnDisk: true
tlsSecret: balsa-tls
tokenSecret: balsa-tokens
javaOptions: -Xmx512m
resources: {requests: {cpu: 100m, memory: 1536Mi}, limits: {cpu: 500m, memory: 1536Mi}}
backup: {claim: backups, schedule: "0 0 1 1 *", keep: 1}
END
    cat "${VALUES:-/dev/null}" >>"$work/values.yaml"
    helm install balsa $chart --namespace "$ns" --values "$work/values.yaml" --set "image=$released" >/dev/null
    start shell 'sleep 7d'
    settle 3
    fill
    start_writer
    start_holder
    check_service
}

step_upgrade() {
    change --set "image=$image"
    settle 3
    check_service
}

# A pod with an image that does not exist stays down until it is deleted.
step_pod_down() {
    local second third
    second=$(field pod/balsa-1 .metadata.uid) third=$(field pod/balsa-2 .metadata.uid)
    k set image pod/balsa-0 balsa=balsa:missing >/dev/null
    await "balsa-0 is down" is_unready balsa-0
    k rollout restart statefulset balsa >/dev/null
    await "balsa-2 waits" logged balsa-2 'about to stop: balsa-0'
    sleep 45 # longer than any wait of the verb that ends by itself
    is pod/balsa-2 .metadata.uid "$third" && is pod/balsa-1 .metadata.uid "$second" || fail "the rollout has not waited"
    k delete pod balsa-0 --wait=false >/dev/null
    settle 3
    check_service
}

step_bad_image() {
    change --set image=balsa:missing
    await "balsa-2 has the bad image" is pod/balsa-2 '.spec.containers[0].image' balsa:missing
    k delete pod balsa-1 --wait=false >/dev/null
    await "balsa-1 waits" logged balsa-1 'about to stop: balsa-2'
    helm rollback balsa --namespace "$ns" >/dev/null
    settle 3
    check_service
}

step_lost_volume() {
    k delete pvc data-balsa-1 --wait=false >/dev/null
    k delete pod balsa-1 >/dev/null
    k wait pod balsa-1 --for create --for jsonpath=.status.phase=Running --timeout 5m >/dev/null
    await "it is refused" eval 'logged balsa-0 "use client.sh member replace" || logged balsa-2 "use client.sh member replace"'
    is_unready balsa-1 || fail "balsa-1 is ready with an empty volume"
    # With a large state the leader gives up waiting, and promotes the node later.
    in_pod balsa-0 --timeout 2m member replace balsa-1 || [ $? = 7 ]
    settle 3
    check_service
}

step_scale() {
    change --set replicas=5 --wait --timeout 30m
    settle 5
    ! change --set replicas=3 2>"$work/refusal" || fail "helm has stopped voters"
    grep -q 'member remove balsa-3 balsa-4' "$work/refusal" || fail "no next step in: $(cat "$work/refusal")"
    in_pod balsa-0 member remove balsa-3 balsa-4 >/dev/null
    k wait pod balsa-3 balsa-4 --for condition=Ready=false --timeout 30s >/dev/null
    change --set replicas=3
    k delete pvc data-balsa-3 data-balsa-4 >/dev/null
    settle 3
    # kubectl asks nobody. One pod stops, and the majority keeps the other.
    k scale statefulset balsa --replicas 1 >/dev/null
    await "a pod waits" eval 'logged balsa-1 "the majority needs it" || logged balsa-2 "the majority needs it"'
    sleep 45
    k scale statefulset balsa --replicas 3 >/dev/null
    settle 3
    check_service
}

step_certificates() {
    local pod next
    next=$(mktemp -d "$work/certs.XXXXXX")
    cp "$work"/certs/{authority.p12,authority.pem,trust.p12,password} "$next"
    issue "$next" 400 replace
    for pod in balsa-{0..2}; do
        await "$pod has its new certificate" logged "$pod" "valid until $(date -u -d '400 days' +%Y-%m)"
    done
    k delete pod balsa-2 >/dev/null
    settle 3
    check_service
}

# No majority can run, so the pause has no limit, and the holder may give its lock up.
step_delete_all() {
    k delete pod --selector app=balsa >/dev/null
    settle 3
    check_writes
    check_state
    start_holder
    wc -l <"$work/written" >"$work/judged"
}

# run_job NAME ARGUMENT...: the Job of this template of the chart.
run_job() {
    helm template "${@:2}" --show-only "templates/$1.yaml" | kubectl create -f - >/dev/null
    k wait job "balsa-$1" --for condition=Complete --timeout ${limit}s >/dev/null
    k delete job "balsa-$1" >/dev/null
}

step_restore() {
    local before file id=restored-$RANDOM
    before=$(written | tail -n 1 | cut -d' ' -f2)
    k create job backup --from cronjob/balsa-backup >/dev/null
    k wait job backup --for condition=Complete --timeout ${limit}s >/dev/null
    file=$(k logs job/backup | grep -o 'balsa-[^ ]*\.backup' | sed -n 1p)
    check_service
    k delete job/backup pod/writer pod/holder >/dev/null
    set -- balsa $chart --namespace "$ns" --values "$work/values.yaml" --set "image=$image,clusterId=$id"
    run_job inspect "$@" --set "restore=$file"
    helm uninstall balsa --namespace "$ns" >/dev/null
    k wait pod --selector app=balsa --for delete --timeout 5m >/dev/null
    k delete pvc --selector app=balsa >/dev/null
    run_job restore "$@" --set "restore=$file"
    helm install "$@" --wait --timeout 30m >/dev/null
    settle 3
    (($(client -o text get counter) >= before)) || fail "the backup lacks writes that were acknowledged before it"
    check_state
    start_writer
    start_holder
    check_service
}

step_remove() {
    kubectl delete namespace "$ns" --timeout ${limit}s >/dev/null
    rm -rf "$work"
}

has_kept() { [ "$(in_pod balsa-2 -o text --timeout 60s get kept)" = yes ] || fail "the key is lost"; }

# From the manifest of the last release to the present one, and on to Helm.
step_manifest() {
    local ns=$ns-manifest ask='in_pod balsa-0'
    kubectl create namespace "$ns" >/dev/null
    git show 819ab8e:conf/deploy/statefulset.yml |
        sed "s/balsa\.default\.svc/balsa.$ns.svc/; s|balsa:1.0.0|$released|" | k apply -f - >/dev/null
    await "3 pods are ready" has_settled 3
    in_pod balsa-0 --endpoints http://127.0.0.1:8051 --timeout 60s put kept yes >/dev/null
    sed "s|$default_image|$image|" conf/deploy/statefulset.yml | k apply -f - >/dev/null
    settle 3
    has_kept
    k delete -f conf/deploy/statefulset.yml >/dev/null
    k wait pod --selector app=balsa --for delete --timeout 5m >/dev/null
    helm install balsa $chart --namespace "$ns" --set "image=$image" >/dev/null
    settle 3
    has_kept
    kubectl delete namespace "$ns" --timeout ${limit}s >/dev/null
}

# From one pod to three.
step_single() {
    local ns=$ns-single ask='in_pod balsa-0'
    helm install balsa $chart --namespace "$ns" --create-namespace --set "image=$image,replicas=1" >/dev/null
    settle 1
    in_pod balsa-0 --timeout 60s put kept yes >/dev/null
    change --set replicas=3
    k delete pod balsa-0 >/dev/null
    settle 3
    has_kept
    kubectl delete namespace "$ns" --timeout ${limit}s >/dev/null
}

for step; do
    [[ " $steps " = *" $step "* ]] || { sed -n '2,/^set /s/^# \?//p' "$0" >&2; exit 2; }
done
# shellcheck disable=SC2086
[ $# -gt 0 ] || set -- $steps
for step; do
    began=$SECONDS
    echo "$step"
    "step_${step//-/_}"
    echo "  passed after $((SECONDS - began)) s"
done
