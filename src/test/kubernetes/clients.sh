# shellcheck shell=bash disable=SC2154
# Sourced by scenario.sh: the clients that use the cluster during its steps, and the checks of what they have seen.

# The pod that increments the counter, and its shard if it has one.
writer=writer group=

client() { k exec -i shell -- /opt/balsa/bin/client.sh --timeout 120s "$@"; }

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

# A pod with the token and the authority, as the notes of the chart describe it.
start_app() {
    k exec balsa-0 -- /opt/balsa/bin/certs.sh --dir /tmp --secret /etc/balsa-tls/secret authority >/dev/null
    k exec balsa-0 -- cat /tmp/authority.pem |
        k create configmap balsa-authority --from-file authority.pem=/dev/stdin >/dev/null
    k create -f - >/dev/null <<END
apiVersion: v1
kind: Pod
metadata: {name: app, labels: {balsa-client: "true"}}
spec:
  terminationGracePeriodSeconds: 1
  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: app
      image: $image
      command: [sleep, 7d]
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumeMounts: [{name: balsa, mountPath: /balsa}]
  volumes:
    - name: balsa
      projected: {sources: [{secret: {name: balsa-app}}, {configMap: {name: balsa-authority}}]}
END
    await "app runs" is pod/app .status.phase Running
}

start_writer() {
    start "$writer" "while sleep 0.2; do echo incr counter; done |
        /opt/balsa/bin/client.sh ${group:+--group $group} -o text --timeout 30m"
    await "the first write" has_written_after 0
    skip_pauses
}

start_holder() {
    local program='sh -c "printenv BALSA_FENCE; sleep 7d"'
    start holder "/opt/balsa/bin/client.sh --timeout 120s lock --ttl $((3 * max_pause))ms job -- $program"
    await "the lock" eval 'k logs holder | grep -x "[0-9][0-9]*"'
}

# Prints the time and the sum of each acknowledged increment.
written() { k logs "$writer" --timestamps | grep -E '^[^ ]+ [0-9]+$'; }
skip_pauses() { written | wc -l >"$work/judged-$writer"; }
has_written_after() { (($(written | wc -l) > $1)); }

# A lost increment would repeat a sum, and one that was applied twice would leave one out.
check_writes() {
    await "more writes" has_written_after "$(($(written | wc -l) + 5))"
    written >"$work/written"
    awk 'NR > 1 && $2 != last + 1 { print last " is followed by " $2; exit 1 } { last = $2 }' "$work/written" ||
        fail "the counter is wrong"
    pause=$(tail -n "+$(cat "$work/judged-$writer")" "$work/written" | cut -d' ' -f1 | date -f - +%s%3N |
        awk 'NR > 1 && $1 - last > most { most = $1 - last } { last = $1 } END { print most + 0 }')
    wc -l <"$work/written" >"$work/judged-$writer"
    echo "  $(wc -l <"$work/written") writes, none lost; the longest pause of this step was $pause ms"
}

check_service() {
    check_pause
    check_lock
}

check_pause() {
    check_writes
    ((pause <= max_pause)) || fail "writes have paused for more than $max_pause ms"
}

check_lock() {
    is pod/holder .status.phase Running || fail "the lock was lost: $(k logs holder)"
    [ "$(client -o text locks job | cut -f3)" = "$(k logs holder | grep -x '[0-9][0-9]*')" ] ||
        fail "the lock has another fence"
}

# After a step in which no majority could run, the pause has no limit, and the holder may have given its lock up.
check_after_outage() {
    check_writes
    start_holder
    skip_pauses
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
