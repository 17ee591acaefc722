#!/bin/sh
# Saves one backup, checks it, and then deletes the oldest ones. conf/deploy/balsa-backup@.timer runs it every night.
usage() {
    cat <<'END'
usage: bin/backup.sh CLUSTER FOLDER KEEP [OPTION]...

Saves a backup of the cluster with the id CLUSTER as FOLDER/CLUSTER-TIME.backup, and checks it. Only then does it delete
old backups, so that KEEP remain. It deletes only backups that it has saved itself, which FOLDER/CLUSTER.list names.
An old backup that the next one does not continue, as when the cluster has come back empty, stays and no longer counts.
After each success it writes the time into FOLDER/CLUSTER.prom, as a metric for Prometheus.
If the variable RETRY_AFTER lists seconds, such as "60 300", it repeats a failed download after each of these pauses,
unless the client has exited with 2, 6 or 7.
The OPTIONs are those of bin/client.sh, such as --config and --timeout, but not --group or --data. The script needs the
program flock.
Exit codes: 0 saved, 2 usage, 7 another run is using the folder or the cluster has another id, 130 interrupted. Other
failures have the code of bin/client.sh, or of the command that could not write to FOLDER.
END
}
fail() {
    printf 'error: %s\nhint: %s\n' "$2" "$3" >&2
    exit "$1"
}
case $#:${1:-} in
    1:--help | 1:-h) usage; exit 0 ;;
    [012]:*) usage >&2; exit 2 ;;
esac
set -eu

cluster=$1 folder=$2 keep=$3
shift 3
case $cluster in '' | -* | *[!A-Za-z0-9._-]*) fail 2 "CLUSTER is '$cluster'" "give its raft.cluster-id" ;; esac
case $folder in '' | -*) fail 2 "'$folder' is not a folder" "write the options after CLUSTER FOLDER KEEP" ;; esac
case $keep in '' | 0* | *[!0-9]* | ???????*) fail 2 "KEEP is '$keep'" "give a number from 1 to 999999" ;; esac
pauses=${RETRY_AFTER:-}
case $pauses in *[!0-9\ ]*) fail 2 "RETRY_AFTER is '$pauses'" "give seconds, separated by blanks" ;; esac
for option; do
    case $option in
        --group | --group=* | --data | --data=*)
            fail 2 "with ${option%%=*}, the backup of one group would replace complete ones" "use client.sh backup save"
            ;;
    esac
done
command -v flock >/dev/null || fail 2 "there is no program flock" "install util-linux"
home=$(readlink -f "$0")
client=${home%/bin/*}/bin/client.sh

mkdir -p "$folder"
umask 077
exec 9>>"$folder/.$cluster.lock"
flock -n 9 || fail 7 "another backup of $cluster into $folder is running" "wait until it has ended"

# Unfinished files stay in this folder, so that nothing takes them for a backup. A killed run may have left it behind.
draft=$folder/.$cluster.draft
trap 'rm -rf "$draft"' EXIT
trap 'exit 130' HUP INT TERM

for pause in $pauses none; do
    rm -rf "$draft"
    mkdir "$draft"
    name=$cluster-$(date -u +%Y%m%dT%H%M%SZ).backup
    [ ! -e "$folder/$name" ] || fail 7 "$folder/$name exists" "check the clock, and try again"
    "$client" backup save "$draft/$name" --cluster "$cluster" "$@" >/dev/null &&
        "$client" backup inspect "$draft/$name" >/dev/null && break
    code=$?
    case $code:$pause in
        [267]:* | *:none)
            fail $code "no part of this backup is kept" \
                "remove the cause, and run this again instead of adding to the draft"
            ;;
    esac
    printf 'the backup has failed; trying again in %s s\n' "$pause" >&2
    sleep "$pause"
done

# The list has the order in which the backups were saved, so a wrong clock cannot make the newest one seem old.
# A backup that has been moved or renamed no longer counts. An editor may have changed the ends of the lines.
list=$folder/$cluster.list
touch "$list"
tr -d '\r' <"$list" | while read -r old || [ -n "$old" ]; do
    case $old in
        */*) ;;
        "$cluster"-????????T??????Z.backup) [ ! -e "$folder/$old" ] || echo "$old" ;;
    esac
done >"$draft/list"
echo "$name" >>"$draft/list"
sync "$draft/list"
mv "$draft/list" "$list"
mv "$draft/$name" "$folder/$name"
sync "$folder"
printf 'saved and checked %s\n' "$folder/$name"

# An old backup first loses its name, because that of a cluster with shards is a folder, which is deleted file by file.
while [ "$(wc -l <"$list")" -gt "$keep" ]; do
    { read -r old && read -r next; } <"$list"
    verdict=0
    "$client" backup compare "$folder/$old" "$folder/$next" >/dev/null || verdict=$?
    case $verdict in
        0)
            mv "$folder/$old" "$draft/$old"
            rm -r "${draft:?}/$old"
            printf 'deleted %s\n' "$folder/$old"
            ;;
        1 | 5) printf 'kept %s until you delete it\n' "$folder/$old" ;; # not continued, or one of the two is damaged
        *) exit "$verdict" ;;
    esac
    sed 1d "$list" >"$draft/list"
    sync "$draft/list"
    mv "$draft/list" "$list"
done

cat >"$draft/metric" <<END
# HELP balsa_backup_success_timestamp_seconds When the last scheduled backup was saved and checked.
# TYPE balsa_backup_success_timestamp_seconds gauge
balsa_backup_success_timestamp_seconds{cluster="$cluster"} $(date +%s)
END
chmod 644 "$draft/metric"
mv "$draft/metric" "$folder/$cluster.prom"
