#!/usr/bin/env bash
# Checks the Helm chart without a cluster: src/test/kubernetes/chart.sh [--write]. It needs helm.
# With --write it first generates conf/deploy/statefulset.yml from the chart.
# If the distribution has been built, a node also reads the configuration that the chart gives it.
set -euo pipefail
cd "$(dirname "$0")/../../.."
chart=conf/deploy/chart plain=conf/deploy/statefulset.yml
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

fail() { echo "chart: $*" >&2; exit 1; }
render() { helm template "${release:-balsa}" "$chart" --namespace default "$@"; }

command -v helm >/dev/null || fail "helm is not installed"

generate() {
    cat <<'END'
# Kubernetes: three nodes with a disk each, for any namespace. Generated from the Helm chart in chart/, which has more.
# There is neither TLS nor a token. The NetworkPolicy lets only the nodes, and pods with the label balsa-client=true,
# connect, if the network of the cluster supports policies. The page kubernetes.md of the manual has the tasks.
END
    render | sed -e 1d -e '/^# Source: /d' -e '/^$/d'
}

# has TEXT...: the manifests in $work/all contain each of these.
has() { for text; do grep -qF -- "$text" "$work/all" || fail "the manifests lack: $text"; done; }

# refused VALUES TEXT: helm refuses these values, and says so.
refused() {
    ! render --set "$1" >"$work/refusal" 2>&1 || fail "$1 is accepted"
    grep -qF -- "$2" "$work/refusal" || fail "$1 is refused for another reason: $(cat "$work/refusal")"
}

pods() { render "$@" | sed -n '/^  template:/,/^  volumeClaimTemplates:/p'; }

[ "${1:-}" != --write ] || { generate >"$work/plain"; cp "$work/plain" $plain; }
generate | diff -u $plain - || fail "$plain is out of date: run $0 --write"

echo 'raft.priority = 7' >"$work/own.conf"
everything=(--set 'replicas=5,stateOnDisk=true,tlsSecret=certs,tokenSecret=tokens,spread=required,storage.className=fast'
    --set 'metrics.podMonitor=true,backup.claim=files,restore=old.backup,pod.priorityClassName=high'
    --set 'networkPolicy.from[0].ipBlock.cidr=10.0.0.0/8' --set-file "config=$work/own.conf")
helm lint --strict --quiet $chart
helm lint --strict --quiet $chart "${everything[@]}"
render "${everything[@]}" >"$work/all"
has 'kind: CronJob' 'kind: Job' 'kind: PodMonitor' 'priorityClassName: high' 'cidr: 10.0.0.0/8' 'storageClassName: "fast"' \
    'requiredDuringScheduling' 'member await-stop' 'activeDeadlineSeconds' 'inspect, /backup/old.backup'
[ "$(grep -c 'scheme: HTTPS' "$work/all")" = 3 ] || fail "a probe does not use TLS"
! grep -q anybody-on-the-network "$work/all" || fail "HTTP is open in spite of TLS"

refused replicas=2 replicas
refused replica=3 replica
refused tokenSecret=tokens 'needs tlsSecret'
refused restore=old.backup 'needs backup.claim'
refused pod.affinity.nodeAffinity=any affinity
for name in 123 on a.b; do release=$name refused replicas=3 'name the release'; done

pods --set pod.securityContext.runAsUser=null,pod.securityContext.runAsGroup=7 >"$work/all"
has 'runAsNonRoot: true' 'RuntimeDefault' 'runAsGroup: 7'
! grep -q 'runAsUser: [0-9]' "$work/all" || fail "runAsUser cannot be left to the platform"

# A copy of the chart finds the ConfigMap of a running cluster in its values.
(
    cp -r $chart "$work/copy" && chart=$work/copy
    sed -i 's/(lookup "v1" "ConfigMap" [^)]*)/(dict "data" (dict "cluster.conf" .Values.global.running))/' \
        "$chart/templates/checks.yaml"
    running() {
        { echo 'global:'; echo '  running: |'; render --set global.running= "$@" --show-only templates/config.yaml |
            sed 's/^/    /'; } >"$work/running"
        cat conf/deploy/chart/values.yaml "$work/running" >"$chart/values.yaml"
    }
    running
    render --set replicas=5 >/dev/null
    refused clusterId=other 'it has: example, TLS false'
    refused tlsSecret=certs 'it has: example, TLS false'
    running --set clusterId=shop-2,tlsSecret=certs
    render --set clusterId=shop-2,tlsSecret=certs >/dev/null
    refused clusterId=shop-2 'it has: shop-2, TLS true'
)

[ "$(pods)" = "$(pods --set replicas=5)" ] || fail "scaling would replace the pods"
[ "$(pods)" != "$(pods --set-file "config=$work/own.conf")" ] || fail "new settings would not replace the pods"

node=target/balsa-$(src/build/version.sh)/bin/node.sh
if [ -x "$node" ]; then
    render "${everything[@]}" | sed -n '/^  cluster.conf: |$/,/^---$/s/^    //p' >"$work/cluster.conf"
    POD_NAMESPACE=shop RAFT_NODE_ID=balsa-4 RAFT_TLS_KEY_STORE=k RAFT_TLS_TRUST_STORE=t RAFT_TLS_PASSWORD_FILE=p \
        "$node" "$work/cluster.conf" --print-config >"$work/all"
    has 'balsa-{n}.balsa.shop.svc.cluster.local:7051' 'priority = 7'
fi
echo "chart: passed"
