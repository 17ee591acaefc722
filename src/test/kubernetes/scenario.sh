#!/usr/bin/env bash
# Takes the Helm chart through the life of a cluster: src/test/kubernetes/scenario.sh [STEP ...]
# It uses the Kubernetes that kubectl reaches, and needs Helm 4, a JDK, openssl 3, and a default StorageClass with 40
# volumes for each tool. On two cores each tool takes about an hour. Run nothing beside it, or writes pause too long.
#
# Without STEP these run, and the first failure ends the run:
#   install upgrade bad-setting bad-image rollback no-majority lost-volume scale shrink certificates delete-all restore
#   remove manifest protect single cert-manager shards
# The first two begin with release 1.3.0. The step "start" installs the present chart at once instead. After either,
# each step up to remove can run by itself. The last five have a namespace and a small cluster each.
#
#   TOOLS           helm, or kubectl for "helm template | kubectl apply"; the steps run with each (helm kubectl)
#   IMAGE           the image under test (that of the chart's values)
#   RELEASED_IMAGE  the image of release 1.3.0, with which install begins (balsa:released)
#   STATE_MB        the size of the state (1000)
#   MAX_PAUSE_MS    the longest time between two acknowledged writes while a majority can run (5000)
#   VALUES          a file with more values for the chart, such as storage or pod
#   NAMESPACE       with the tool after it, is replaced by install, and deleted by remove (balsa-scenario)
#
# The nodes have certificates, state on disk, and 500m each. One pod increments a counter and another holds a lock, both through
# the Service. After each step the counter must have counted without a gap, and the lock must have its first fence.
set -euo pipefail
cd "$(dirname "$0")/../../.."

default_image=$(sed -n 's/^image: //p' conf/deploy/chart/values.yaml)
image=${IMAGE:-$default_image} released=${RELEASED_IMAGE:-balsa:released} state_mb=${STATE_MB:-1000}
max_pause=${MAX_PAUSE_MS:-5000} chart=conf/deploy/chart limit=1800 old_release=d7d296a
steps='install upgrade bad-setting bad-image rollback no-majority lost-volume scale shrink certificates delete-all restore
    remove manifest protect single cert-manager shards'

fail() { echo "scenario: $*" >&2; exit 1; }

. src/test/kubernetes/release.sh
. src/test/kubernetes/clients.sh
. src/test/kubernetes/secrets.sh
. src/test/kubernetes/shards.sh

prepare() {
    begin_namespace <<END
stateOnDisk: true
tlsSecret: balsa-tls
tokenSecret: balsa-tokens
javaOptions: -Xmx512m
resources: {requests: {cpu: 100m, memory: 1536Mi}, limits: {cpu: 500m, memory: 1536Mi}}
backup: {claim: backups, schedule: "0 0 1 1 *", keep: 1}
END
    secrets
    create_backup_claim
}

begin_service() {
    start shell 'sleep 7d'
    settle 3
    fill
    start_writer
    start_holder
    check_service
}

step_start() {
    prepare
    apply
    begin_service
}

step_install() {
    prepare
    git archive $old_release conf/deploy/chart | tar -x -C "$work"
    chart=$work/conf/deploy/chart change "image=$released"
    begin_service
}

# Chart and image at once. At first the rollout stops at a mistake, and a pod of the last release restarts.
step_upgrade() {
    change config=raft.misspelt=1
    await "balsa-2 fails" has_failed balsa-2
    restart_node balsa-0
    check_after_outage
    forget_change
    change "image=$image"
    settle 3
    check_service
}

step_bad_setting() {
    change config=raft.misspelt=1
    await "balsa-2 fails" logged balsa-2 raft.misspelt
    check_service
    await "the files of balsa-0 are updated" k exec balsa-0 -- grep misspelt /etc/balsa/cluster.conf
    restart_node balsa-0
    check_after_outage
    roll_back
    settle 3
    check_service
}

step_bad_image() {
    change image=localhost/balsa:missing
    await "balsa-2 has the bad image" is pod/balsa-2 '.spec.containers[0].image' localhost/balsa:missing
    k delete pod balsa-1 balsa-0 --wait=false >/dev/null
    await "balsa-1 waits" logged balsa-1 'the majority needs it'
    stay balsa-0 balsa-1
    roll_back
    settle 3
    check_service
}

# The rollback begins with balsa-2, which has to wait for balsa-0.
step_rollback() {
    change "$(new_setting)"
    settle 3
    break_pod balsa-0
    roll_back
    await "balsa-2 waits" logged balsa-2 'about to stop: balsa-0'
    settle 3
    check_service
}

# The first pod of the rollout is not ready without the other two. The second one does not stop by itself.
step_no_majority() {
    break_pod balsa-0
    k set image pod/balsa-1 balsa=localhost/balsa:missing >/dev/null
    await "balsa-1 waits" logged balsa-1 'the majority needs it'
    k exec balsa-1 -- sh -c 'kill 1'
    await "balsa-1 is down" is_waiting balsa-1
    change "$(new_setting)"
    settle 3
    check_after_outage
}

step_lost_volume() {
    lose_volume balsa-1
    await "it is refused" eval 'logged balsa-0 "use client.sh member replace" || logged balsa-2 "use client.sh member replace"'
    change "$(new_setting)"
    await "balsa-2 waits" logged balsa-2 'about to stop: balsa-1'
    stay balsa-0 balsa-2
    is_unready balsa-1 || fail "balsa-1 is ready with an empty volume"
    replace_member balsa-1
    settle 3
    check_service
}

# The pods that go are down at first, one and then both. They come back with their volumes.
step_scale() {
    change replicas=5
    settle 5
    break_pod balsa-4
    change "replicas=3,$(new_setting)"
    settle 3
    change replicas=5
    settle 5
    break_pod balsa-3
    break_pod balsa-4
    change replicas=3
    settle 3
    k delete pvc data-balsa-3 data-balsa-4 >/dev/null
    check_service
}

# From three pods to one: first while that one is down, and undone.
step_shrink() {
    local first
    break_pod balsa-0
    change replicas=1
    await "balsa-2 waits" logged balsa-2 'cut off: balsa-0'
    stay balsa-1 balsa-2
    change replicas=3
    k delete pod balsa-0 >/dev/null
    settle 3
    first=$(field pod/balsa-0 .metadata.uid)
    k scale statefulset balsa --replicas 1 >/dev/null
    settle 1
    change replicas=1
    change replicas=3
    settle 3
    is pod/balsa-0 .metadata.uid "$first" || fail "scaling has replaced balsa-0"
    check_service
}

step_certificates() {
    local next
    next=$(mktemp -d "$work/certs.XXXXXX")
    cp "$work"/certs/{authority.p12,authority.pem,trust.p12,password} "$next"
    issue "$next" 400 replace
    await_certificate 400 balsa-{0..2}
    k delete pod balsa-2 >/dev/null
    settle 3
    check_service
}

step_delete_all() {
    k delete pod --selector app=balsa --wait=false >/dev/null
    settle 3
    check_service
    check_state
}

await_job() { k wait job "$1" --for "condition=$2" --timeout ${limit}s >/dev/null; }

# Prints the name of a new backup.
back_up() {
    k create job backup --from cronjob/balsa-backup >/dev/null
    await_job backup Complete
    k logs job/backup | tee "$work/backup.log" | grep -o 'balsa-[^ ]*\.backup' | sed -n 1p
    k delete job backup >/dev/null
}

# run_job NAME FILE: the Job of this template of the chart.
run_job() {
    render --set "restore=$2" --show-only "templates/$1.yaml" | kubectl create -f - >/dev/null
    await_job "balsa-$1" Complete
    k delete job "balsa-$1" >/dev/null
}

# restore_again CONDITION TEXT: the tool brings the Job back, which ends in this way.
restore_again() {
    k delete job balsa-restore --ignore-not-found >/dev/null
    apply
    await_job balsa-restore "$1"
    logged job/balsa-restore "$2" >/dev/null || fail "the Job does not say: $2"
}

# With helm the Jobs are run by hand. With kubectl the value restore stays set, also when the first volume is lost.
step_restore() {
    local before file
    before=$(written | tail -n 1 | cut -d' ' -f2) file=$(back_up)
    run_job inspect "$file"
    if [ "$tool" = kubectl ]; then
        echo "restore=$file" >>"$work/changes"
        restore_again Failed 'has data'
    fi
    check_service
    k delete pod writer holder >/dev/null
    [ "$tool" = helm ] || forget_change
    uninstall
    k delete job --all >/dev/null
    k delete pvc --selector app=balsa >/dev/null
    echo "clusterId=restored-$RANDOM" >>"$work/changes"
    if [ "$tool" = helm ]; then run_job restore "$file" && apply; else change "restore=$file"; fi
    settle 3
    (($(client -o text get counter) >= before)) || fail "the backup lacks writes that were acknowledged before it"
    check_state
    start_writer
    start_holder
    [ "$tool" = helm ] || repeat_restore
    check_service
}

repeat_restore() {
    restore_again Complete 'restored already'
    k delete job balsa-restore >/dev/null
    lose_volume balsa-0
    restore_again Failed 'has been in use'
    roll_back
    await "balsa-0 starts its node" is pod/balsa-0 '.status.containerStatuses[0].started' true
    replace_member balsa-0
    settle 3
}

step_remove() { end_namespace; }

keep() { in_pod balsa-0 --timeout 120s put kept yes >/dev/null; }
has_kept() { [ "$(in_pod balsa-2 -o text --timeout 120s get kept)" = yes ] || fail "the key is lost"; }

# From the manifest of release 1.3.0, which has no TLS, to the present one, and on to the chart.
step_manifest() {
    local ns=$ns-manifest work=$work-manifest ask='in_pod balsa-0' secret
    begin_namespace </dev/null
    git show $old_release:conf/deploy/statefulset.yml | sed "s|balsa:1.3.0|$released|" | k apply -f - >/dev/null
    settle 3
    keep
    sed "s|$default_image|$image|" conf/deploy/statefulset.yml >"$work/manifest"
    ! k apply -f "$work/manifest" >/dev/null 2>&1 || fail "a rollout would mix pods with and without the secret"
    k delete statefulset balsa --cascade=foreground >/dev/null
    k apply -f "$work/manifest" >/dev/null
    settle 3
    has_kept
    secret=$(field secret/balsa-secret .data.secret)
    k wait job balsa-secret --for delete --timeout ${limit}s >/dev/null
    k apply -f "$work/manifest" >/dev/null
    await_job balsa-secret Complete
    is secret/balsa-secret .data.secret "$secret" || fail "the secret has changed"
    k delete -f conf/deploy/statefulset.yml >/dev/null
    k wait pod --selector app=balsa --for delete --timeout ${limit}s >/dev/null
    apply
    settle 3
    has_kept
    end_namespace
}

# Prints the status of a request from an application that follows the notes of the chart.
app_gets() {
    k exec app -- sh -c "curl -s -o /dev/null -w '%{http_code}' --cacert /balsa/authority.pem $2 \
        https://balsa-http.$ns.svc:8051/api/v1/$1"
}

# From a cluster without TLS to the shared secret, and through a backup and a restore with it. The image needs curl.
step_protect() {
    local ns=$ns-protect work=$work-protect ask='in_pod balsa-0' secret file
    # shellcheck disable=SC2016
    local token='-H "Authorization: Bearer $(cat /balsa/token)"'
    begin_namespace <<<'{backup: {claim: backups}, resources: {requests: {cpu: 100m}}}'
    create_backup_claim
    change anybodyOnTheNetworkMayDoAnything=true
    settle 3
    keep
    forget_change
    ! apply 2>/dev/null || fail "a rollout would mix pods with and without the secret"
    [ "$tool" = helm ] || { create_shared_secret && create_app_token; }
    k delete statefulset balsa --cascade=foreground >/dev/null
    apply
    settle 3
    secret=$(field secret/balsa-secret .data.secret)
    start_app
    [ "$(app_gets kv/kept '') $(app_gets kv/kept "$token") $(app_gets backup "$token")" = '401 200 403' ] ||
        fail "a stranger may read, or the token may not, or it may administer"
    apply
    file=$(back_up)
    run_job inspect "$file"
    uninstall
    k delete pvc --selector app=balsa >/dev/null
    echo "clusterId=restored-$RANDOM" >>"$work/changes"
    run_job restore "$file"
    apply
    settle 3
    has_kept
    is secret/balsa-secret .data.secret "$secret" || fail "the secret has changed"
    end_namespace
}

# From one pod to three, undone half-way at first. A client with the heap of the node would exceed the pod's memory.
step_single() {
    local ns=$ns-single work=$work-single ask='in_pod balsa-0'
    begin_namespace <<<'resources: {requests: {cpu: 100m}}'
    [ "$tool" = helm ] || create_shared_secret
    change 'replicas=1,javaOptions=-Xms1g -Xmx1g -XX:+AlwaysPreTouch -XX:TieredStopAtLevel=1,resources.limits.memory=2Gi'
    settle 1
    keep
    ! has_failed balsa-0 || fail "the client has ended the node"
    change replicas=3
    await "a second member" eval 'in_pod balsa-0 -o text member list | grep "balsa-[12]"'
    change replicas=1
    settle 1
    change replicas=3
    settle 3
    has_kept
    ! has_failed balsa-0 || fail "balsa-0 has restarted"
    end_namespace
}

step_cert_manager() {
    local ns=$ns-pem work=$work-pem ask='in_pod balsa-0' first
    begin_namespace <<<'{certManager: {enabled: true}, backup: {claim: backups}, resources: {requests: {cpu: 100m}}}'
    create_backup_claim
    issue_pem 30 replicas=1
    change replicas=1
    settle 1
    keep
    first=$(field pod/balsa-0 .metadata.uid)
    issue_pem 60 replicas=3
    change replicas=3
    settle 3
    issue_pem 400 replicas=3
    await_certificate 400 balsa-{0..2}
    is pod/balsa-0 .metadata.uid "$first" && ! has_failed balsa-0 || fail "balsa-0 has restarted"
    has_kept
    back_up >/dev/null
    end_namespace
}

for step; do
    [[ " start $(xargs <<<"$steps") " = *" $step "* ]] || { sed -n '2,/^set /s/^# \?//p' "$0" >&2; exit 2; }
done
# shellcheck disable=SC2086
[ $# -gt 0 ] || set -- $steps
for tool in ${TOOLS:-helm kubectl}; do
    [[ $tool =~ ^(helm|kubectl)$ ]] || fail "TOOLS has $tool, which is neither helm nor kubectl"
    ns=${NAMESPACE:-balsa-scenario}-$tool
    work=target/kubernetes/$ns
    for step; do
        began=$SECONDS
        echo "$step, with $tool"
        "step_${step//-/_}"
        echo "  passed after $((SECONDS - began)) s"
    done
done
