# shellcheck shell=bash disable=SC2154,SC2034
# Sourced by scenario.sh: the step "shards". Each shard has a writer of its own, and the lock is in the main group.

shard_groups='accounts-0 accounts-1 accounts-2 accounts-3'

# in_each_shard COMMAND...: runs it with the writer of each shard.
in_each_shard() {
    local group writer
    for group in $shard_groups; do
        writer=writer-$group
        "$@"
    done
}

# has_shard_folders COUNT...: the pods have so many folders of shards, in any order.
has_shard_folders() {
    local n
    [ "$(for n in $(seq 0 $(($# - 1))); do
        k exec "balsa-$n" -- ls "/data/balsa-$n" | grep -cx 'accounts-[0-9]*'
    done | sort | xargs)" = "$*" ]
}

# settle_shards COUNT...
settle_shards() {
    settle $#
    await "the pods have $* shards" has_shard_folders "$@"
    await "all shards are whole" eval '[ "$(client shard list -o table | grep -cE " - +[0-9.]+ MiB +-$")" = 4 ]'
}

check_shards() {
    in_each_shard check_pause
    check_lock
}

# No process of a container can kill its first one. A pod that is deleted by force is killed within seconds.
kill_pod() { k delete pod "$1" --force --grace-period=0 >/dev/null 2>&1; }

step_shards() {
    local ns=$ns-shards work=$work-shards part
    for part in begin grow shrink restore; do
        echo "  $part"
        "shards_$part"
    done
    end_namespace
}

shards_begin() {
    prepare
    change 'config=raft.shards.accounts.count = 4'
    start shell 'sleep 7d'
    settle_shards 4 4 4
    in_each_shard start_writer
    start_holder
    in_each_shard skip_pauses
}

shards_grow() {
    change replicas=5
    settle 5
    client shard balance --no-wait >/dev/null
    kill_pod balsa-1
    settle_shards 2 2 2 3 3
    check_shards
}

# The pods that leave drain themselves.
shards_shrink() {
    change replicas=3
    await "the drain begins" eval 'logged balsa-4 ": begun" || logged balsa-3 ": begun"'
    kill_pod balsa-2
    settle_shards 4 4 4
    check_shards
    client verify >/dev/null 2>&1 || fail "the replicas differ"
}

note_sum() { written | tail -n 1 | cut -d' ' -f2 >"$work/sum-$group"; }

check_sum() {
    (($(client --group "$group" -o text get counter) >= $(cat "$work/sum-$group"))) ||
        fail "the backup of $group lacks writes that were acknowledged before it"
}

shards_restore() {
    local file
    back_up >/dev/null
    in_each_shard note_sum
    file=$(back_up)
    grep -q 'removed directory' "$work/backup.log" || fail "the first backup was not pruned"
    k delete pod --selector balsa-client --field-selector metadata.name!=shell >/dev/null
    uninstall
    k delete pvc --selector app=balsa >/dev/null
    echo "clusterId=restored-$RANDOM" >>"$work/changes"
    run_job restore "$file"
    apply
    settle_shards 4 4 4
    in_each_shard check_sum
}
