#!/usr/bin/env bash
# Checks the Helm chart without a cluster: src/test/kubernetes/chart.sh [--write]. It needs helm.
# With --write it first generates conf/deploy/statefulset.yml from the chart and secret-job.yml, and the chart's alerts.
# If the distribution has been built, a node also reads the configuration that the chart gives it.
set -euo pipefail
cd "$(dirname "$0")/../../.."
chart=conf/deploy/chart plain=conf/deploy/statefulset.yml alerts=conf/monitoring/alerts.yml
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

fail() { echo "chart: $*" >&2; exit 1; }
render() { helm template "${release:-balsa}" "$chart" --namespace default "$@"; }

command -v helm >/dev/null || fail "helm is not installed"

generate() {
    cat <<'END'
# Kubernetes: three nodes with a disk each, for any namespace. Generated from the Helm chart in chart/, which has more.
# A Job creates their secret unless it exists. For two minutes, kubectl logs job/balsa-secret then says how to connect.
# The page kubernetes.md of the manual has the other tasks.
END
    render | sed -e 1d -e '/^# Source: /d' -e '/^$/d'
    sed "s|IMAGE|$(sed -n 's/^image: //p' $chart/values.yaml)|" src/test/kubernetes/secret-job.yml
}

# has TEXT...: the manifests in $work/all contain each of these.
has() { for text; do grep -qF -- "$text" "$work/all" || fail "the manifests lack: $text"; done; }
lacks() { for text; do ! grep -qF -- "$text" "$work/all" || fail "the manifests have: $text"; done; }

# refused VALUES TEXT: helm refuses these values, and says so.
refused() {
    ! render --set "$1" >"$work/refusal" 2>&1 || fail "$1 is accepted"
    grep -qF -- "$2" "$work/refusal" || fail "$1 is refused for another reason: $(cat "$work/refusal")"
}

pods() { render "$@" | sed -n '/^  template:/,/^  volumeClaimTemplates:/p'; }

# A chart can read only its own files.
copy_alerts() { echo "# Generated from $alerts."; grep -v '^ *#' $alerts; }

[ "${1:-}" != --write ] || { generate >"$work/plain"; cp "$work/plain" $plain; copy_alerts >$chart/alerts.yml; }
copy_alerts | diff -u $chart/alerts.yml - || fail "$chart/alerts.yml is out of date: run $0 --write"
generate | diff -u $plain - || fail "$plain is out of date: run $0 --write"

echo 'raft.priority = 7' >"$work/own.conf"
released=(--set 'replicas=5,stateOnDisk=true,tlsSecret=certs,tokenSecret=tokens,spread=required,storage.className=fast'
    --set 'metrics.podMonitor=true,backup.claim=files,restore=old.backup,pod.priorityClassName=high'
    --set 'networkPolicy.from[0].ipBlock.cidr=10.0.0.0/8' --set-file "config=$work/own.conf")
everything=("${released[@]}" --set 'metrics.prometheusRule=true,metrics.labels.release=stack,podLabels.team=a'
    --set 'podAnnotations.mesh=b,pod.serviceAccountName=own')
pem=(--set 'certManager.enabled=true,certManager.issuerRef.name=own,backup.claim=files,metrics.podMonitor=true')
helm lint --strict --quiet $chart
helm lint --strict --quiet $chart "${pem[@]}"
helm lint --strict --quiet $chart "${everything[@]}"
render "${everything[@]}" >"$work/all"
has 'kind: CronJob' 'kind: Job' 'kind: PodMonitor' 'priorityClassName: high' 'cidr: 10.0.0.0/8' 'storageClassName: "fast"' \
    'requiredDuringScheduling' 'member await-stop' 'activeDeadlineSeconds' 'inspect /backup/old.backup' \
    'appProtocol: https' 'targetLabel: job, replacement: balsa' 'alert: BalsaClusterDown' '{{ or $labels.exported_group $labels.group }}' \
    '{kind: ServiceAccount, name: "own"}' '{kind: ServiceAccount, name: "balsa"}'
[ "$(grep -c 'release: stack' "$work/all")" = 2 ] || fail "Prometheus would not select an object"
[ "$(grep -cE 'team: a|mesh: b' "$work/all")" = 8 ] || fail "a pod lacks its label or its annotation"
[ "$(grep -c 'scheme: HTTPS' "$work/all")" = 3 ] || fail "a probe does not use TLS"
lacks anybody-on-the-network balsa/protection secret-file insecureSkipVerify

# By default the nodes and all Jobs have the shared secret. Without a cluster to look at, no random value is rendered.
render --set backup.claim=files,restore=old.backup,metrics.podMonitor=true >"$work/all"
has 'tls.secret-file = ' 'https://balsa-http:8051' 'scheme: https' 'insecureSkipVerify: true'
lacks anybody-on-the-network 'kind: Secret' http://
for text in 'secretName: "balsa-secret"' RAFT_TLS_SECRET_FILE; do
    [ "$(grep -cF "$text" "$work/all")" = 4 ] || fail "a pod lacks: $text"
done
render --set anybodyOnTheNetworkMayDoAnything=true >"$work/all"
has 'anybody-on-the-network-may-do-anything = on'
lacks secretName https balsa/protection

# admitted PORT: who may connect to it.
admitted() {
    render --set 'networkPolicy.from[0].ipBlock.cidr=web,networkPolicy.actorClientsFrom[0].ipBlock.cidr=actors' \
        --show-only templates/network.yaml | awk -v port="port: $1}" '
        /^    - / { applies = !/ports:/ || index($0, port) } applies && /^  *(matchLabels|cidr):/' | xargs
}
[ "$(admitted 7051)" = 'matchLabels: {app: balsa} cidr: actors' ] || fail "7051 admits $(admitted 7051)"
[ "$(admitted 8051)" = 'matchLabels: {app: balsa} matchLabels: {balsa-client: true} cidr: web' ] ||
    fail "8051 admits $(admitted 8051)"

# Argo CD compares lists as a whole, so their items need the defaults that the API server would add.
has '    - apiVersion: v1' '      kind: PersistentVolumeClaim'
! grep 'targetLabel:' "$work/all" | grep -v 'action: replace' || fail "a relabeling lacks its action"

# The HelmRelease of the manual must install what its other commands expect.
page=src/site/markdown/kubernetes.md
flux() { sed -n "/^kind: HelmRelease/,/^\`/s/^ *$1: \([^ ]*\).*/\1/p" $page; }
sed -n '/^cat > values.yaml <<END/,/^END/{//!p;}' $page >"$work/values.yaml"
release=$(flux releaseName) render --namespace "$(flux targetNamespace)" --values "$work/values.yaml" >"$work/all"
has 'namespace = "shop"' 'serviceName: balsa' 'cluster-id = "shop"' 'secretName: "balsa-secret"'
[ "$(flux releaseName) $(flux storageNamespace) $(flux reconcileStrategy)" = 'balsa shop Revision' ] ||
    fail "the HelmRelease lacks a field"
# With that strategy, each commit gives the chart a new version.
! grep -r '\.Chart\.Version' $chart/templates || fail "each commit could replace the pods"

render "${pem[@]}" >"$work/all"
has urn:balsa:node:balsa-2 'secretName: balsa-backup-tls' 'name: balsa-6-tls' 'name: balsa-0-tls, key: ca.crt' 'tls.enabled = on'
lacks urn:balsa:node:balsa-3 subPath RAFT_TLS_KEY_STORE
render --set rbac=false >"$work/all"
lacks 'kind: Role' serviceAccountName 'automountServiceAccountToken: true' --in-stateful-set await-vote

refused replicas=2 replicas
refused replica=3 replica
refused tokenSecret=tokens,anybodyOnTheNetworkMayDoAnything=true 'Remove it'
refused tlsSecret=certs,existingSecret=own 'Remove one of them'
refused restore=old.backup 'needs backup.claim'
refused tlsSecret=certs,certManager.enabled=true 'Remove one of them'
refused certManager.issuerRef.name=own 'needs certManager.enabled'
refused enabled=false condition
refused podLabels.app=shop app
refused pod.affinity.nodeAffinity=any affinity
for name in 123 on a.b; do release=$name refused replicas=3 'name the release'; done

pods --set pod.securityContext.runAsUser=null,pod.securityContext.runAsGroup=7 >"$work/all"
has 'runAsNonRoot: true' 'RuntimeDefault' 'runAsGroup: 7'
! grep -q 'runAsUser: [0-9]' "$work/all" || fail "runAsUser cannot be left to the platform"

# seeing FILE...: from now on, lookup finds the objects of these manifests, in a copy of the chart.
seeing() {
    rm -rf "$work/copy" && cp -r conf/deploy/chart "$work/copy" && chart=$work/copy
    cat "$@" | awk -v folder="$chart" '
        /^kind:/ { kind = $2 } /^  name:/ && !name { name = $2 } { text = text $0 "\n" }
        /^---/ { if (name) printf "%s", text >(folder "/" kind "-" name); text = name = "" }'
    sed -Ei 's/\(lookup "[^"]*" "([A-Za-z]*)" [^ ]* (\([^)]*\)|[^)]*)\)/(print "\1-" \2 | $.Files.Get | fromYaml)/g
        s/:= lookup "v1" "Pod" [^ ]* (.*) }}/:= print "Pod-" \1 | $.Files.Get | fromYaml }}/' "$chart"/templates/*.yaml
}

running() { { render "$@"; echo ---; } >"$work/running"; }

# ready_pod NAME IMAGE FIELDS
ready_pod() {
    printf 'kind: Pod\nmetadata:\n  name: %s\nspec: {containers: [{image: "%s"}], %s}\n' "$@"
    printf 'status: {conditions: [{type: Ready, status: "True"}]}\n---\n'
}

(
    running --set replicas=5
    seeing "$work/running"
    refused clusterId=other 'it has: example'
    refused tlsSecret=certs 'from secret to certificates'
    refused certManager.enabled=true 'from secret to certificates'
    refused anybodyOnTheNetworkMayDoAnything=true 'from secret to none'
    seeing "$work/running" <(ready_pod balsa-3 balsa:9.0.0 'automountServiceAccountToken: true')
    render >/dev/null
    refused rbac=false 'member remove balsa-3 balsa-4.'
    seeing "$work/running" <(ready_pod balsa-3 balsa:9.0.0 'automountServiceAccountToken: false')
    refused replicas=3 'member remove balsa-3 balsa-4.'
    chart=conf/deploy/chart running --set clusterId=shop-2,tlsSecret=certs
    seeing "$work/running"
    render --set clusterId=shop-2,tlsSecret=certs >/dev/null
    refused clusterId=shop-2 'from certificates to secret'
)

# The default of release 1.3.0 has no TLS. Its upgrade keeps that on request, or else needs a stop of all pods.
(
    running --set anybodyOnTheNetworkMayDoAnything=true
    seeing "$work/running"
    refused replicas=3 'from none to secret'
    refused replicas=3 'kubectl delete statefulset -n default balsa'
    refused replicas=3 'upgrade the value image in the same step'
    refused replicas=3 'A rollback needs the same kubectl delete'
    render --set anybodyOnTheNetworkMayDoAnything=true >/dev/null
    rm "$chart/StatefulSet-balsa"
    render >/dev/null
)

# Where Helm sees the cluster, it creates each Secret that is missing, and leaves the others alone.
(
    seeing /dev/null
    echo 'items: []' >"$chart/Service-"
    render >"$work/all"
    [ "$(grep -c 'helm.sh/hook: "pre-install,pre-upgrade"' "$work/all")" = 2 ] || fail "a Secret is not a hook"
    has "write app $(sed -n 's/^  token: //p' "$work/all")"
    [ "$(render | grep -A1 '^  secret: ')" != "$(grep -A1 '^  secret: ' "$work/all")" ] || fail "the secret is not random"
    render --set existingSecret=own,tokenSecret=tokens >"$work/all"
    lacks 'kind: Secret'
    has 'secretName: "own"'
    for name in balsa-secret balsa-app; do echo 'kind: Secret' >"$chart/Secret-$name"; done
    render >"$work/all"
    lacks 'kind: Secret'
)

# With --reuse-values, the templates get the defaults of the installed release.
for defaults in src/test/resources/released/*/values.yaml; do (
    seeing /dev/null
    sed "s/^image: .*/$(grep '^image: ' conf/deploy/chart/values.yaml)/" "$defaults" >"$chart/values.yaml"
    generate | diff -u $plain - || fail "$defaults gives other manifests"
    render "${released[@]}" >/dev/null
); done

# As a dependency, twice.
(
    mkdir -p "$work/shop/charts" && cp -r $chart "$work/shop/charts/balsa" && chart=$work/shop release=shop
    echo '{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{name: balsa, version: "*", condition: balsa.enabled},
        {name: balsa, version: "*", alias: jobLocks}]}' >"$chart/Chart.yaml"
    refused jobLocks.enabled=true 'set fullnameOverride: shop'
    render --set balsa.enabled=true,jobLocks.enabled=true,global.any=1 >"$work/all"
    has 'serviceName: shop-balsa' 'serviceName: shop-joblocks' 'shop-balsa-{n}.shop-balsa.'
    ! grep -E '(name|app): shop(}|$)' "$work/all" || fail "a dependency has the name or the selector of its parent"
    render --set balsa.enabled=false,jobLocks.fullnameOverride=locks >"$work/all"
    has 'serviceName: locks'
    lacks shop-balsa shop-joblocks
)

for replicas in 1 5; do
    [ "$(pods "${pem[@]}")" = "$(pods "${pem[@]}" --set replicas=$replicas)" ] || fail "scaling would replace the pods"
done
[ "$(pods)" != "$(pods --set-file "config=$work/own.conf")" ] || fail "new settings would not replace the pods"

node=target/balsa-$(src/build/version.sh)/bin/node.sh
if [ -x "$node" ]; then
    render "${everything[@]}" >"$work/all"
    sed -n '/^  count.conf: |$/,/^  [^ ]/s/^    //p' "$work/all" >"$work/count.conf"
    sed -n '/^        balsa.settings: |$/,/^        [^ ]/s/^          //p' "$work/all" |
        sed "s|/tmp/count.conf|$work/count.conf|" >"$work/node.conf"
    POD_NAMESPACE=shop RAFT_NODE_ID=balsa-4 RAFT_TLS_KEY_STORE=k RAFT_TLS_TRUST_STORE=t RAFT_TLS_PASSWORD_FILE=p \
        "$node" "$work/node.conf" --print-config >"$work/all"
    has 'balsa-{n}.balsa.shop.svc.cluster.local:7051' 'priority = 7' 'count = 5'
fi
echo "chart: passed"
