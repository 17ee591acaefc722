# shellcheck shell=bash disable=SC2154,SC2119,SC2120
# Sourced by scenario.sh: changes the release with the chosen tool, and watches its pods.

k() { kubectl --namespace "$ns" "$@"; }
in_pod() { k exec "$1" -- /opt/balsa/bin/client.sh "${@:2}"; }
field() { k get "$1" --output "jsonpath={$2}" 2>/dev/null; }

# begin_namespace: an empty namespace, and the values that standard input adds to those of the caller.
begin_namespace() {
    kubectl delete namespace "$ns" --ignore-not-found --timeout "${limit}s" >/dev/null
    kubectl create namespace "$ns" >/dev/null
    kubectl label namespace "$ns" pod-security.kubernetes.io/enforce=restricted >/dev/null
    rm -rf "$work" && mkdir -p "$work"
    cat >"$work/values.yaml"
    echo "image=$image" >"$work/changes"
}

end_namespace() {
    kubectl delete namespace "$ns" --timeout "${limit}s" >/dev/null
    rm -rf "$work"
}

create_backup_claim() {
    k create -f - >/dev/null <<END
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: backups},
 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}}
END
}

# with_values VERB ARGUMENT...: runs helm with the values, and with each change so far.
with_values() {
    helm "$1" balsa "$chart" --namespace "$ns" --values "$work/values.yaml" --values "${VALUES:-/dev/null}" \
        --set "$(paste -sd, "$work/changes")" "${@:2}"
}

render() { with_values template "$@"; }

# Helm 4 would not change what kubectl scale has set.
# As Argo CD does, kubectl applies more than once, and prunes.
apply() {
    if [ "$tool" = helm ]; then
        with_values upgrade --install --force-conflicts
    else
        for _ in 1 2; do render | k apply --prune --selector balsa/release=balsa -f - 2> >(grep -v 'no longer prune\|Endpoints is deprecated' >&2); done
    fi >/dev/null
}

# change KEY=VALUE,...
change() {
    echo "$1" >>"$work/changes"
    apply
}

forget_change() { sed -i '$d' "$work/changes"; }

roll_back() {
    forget_change
    if [ "$tool" = helm ]; then helm rollback balsa --namespace "$ns" >/dev/null; else apply; fi
}

uninstall() {
    if [ "$tool" = helm ]; then helm uninstall balsa --namespace "$ns"; else render | k delete -f -; fi >/dev/null
    k wait pod --selector app=balsa --for delete --timeout "${limit}s" >/dev/null
}

# A change that replaces the pods, and does no harm.
new_setting() { echo "config=raft.warmup = off # $RANDOM"; }

# await WHAT COMMAND...: repeats the command until it succeeds.
await() {
    local end=$((SECONDS + limit))
    until "${@:2}" >/dev/null 2>&1; do
        ((SECONDS < end)) || fail "not within $limit s: $1"
        sleep 4
    done
}

logged() { k logs "$1" | grep -F -- "$2"; }
has_failed() { (($(field "pod/$1" '.status.containerStatuses[0].restartCount') > 0)); }
is() { [ "$(field "$1" "$2")" = "$3" ]; }
is_ready() { is "pod/$1" '.status.conditions[?(@.type=="Ready")].status' True; }
is_unready() { ! is_ready "$1"; }
is_waiting() { [ -n "$(field "pod/$1" '.status.containerStatuses[0].state.waiting.reason')" ]; }

# has_settled COUNT: that many pods are ready, of the newest revision, and not about to stop.
has_settled() {
    local pod wanted seen revision
    read -r wanted seen revision <<<"$(field sts/balsa '.metadata.generation} {.status.observedGeneration} {.status.updateRevision')"
    [ "$wanted" = "$seen" ] || return 1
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
    await "the voters are those $1 pods" has_voters "$1"
}

# break_pod POD: a pod with an image that does not exist stays down until it is deleted.
break_pod() {
    k set image "pod/$1" balsa=localhost/balsa:missing >/dev/null
    await "$1 is down" is_waiting "$1"
}

# restart_node POD: ends the node, and waits until the same pod serves again.
restart_node() {
    local restarts
    restarts=$(field "pod/$1" '.status.containerStatuses[0].restartCount')
    k exec "$1" -- sh -c 'kill 1'
    await "$1 restarts" is "pod/$1" '.status.containerStatuses[0].restartCount' $((restarts + 1))
    await "$1 is ready again" is_ready "$1"
}

lose_volume() {
    k delete pvc "data-$1" --wait=false >/dev/null
    k delete pod "$1" --timeout "${limit}s" >/dev/null
    await "$1 runs without its data" is "pod/$1" .status.phase Running
}

# With a large state, or a pod that is being replaced, the leader gives up waiting. The node gets its vote later.
replace_member() { client member replace "$1" >/dev/null || [ $? = 4 ]; }

# stay POD...: these pods outlast any wait of await-stop that ends by itself.
stay() {
    local before
    before=$(k get pod "$@" --output 'jsonpath={.items[*].metadata.uid}')
    sleep 45
    [ "$(k get pod "$@" --output 'jsonpath={.items[*].metadata.uid}')" = "$before" ] || fail "$* have not waited"
}
