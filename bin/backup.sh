#!/bin/sh
# Saves one backup, checks it, and then deletes the oldest ones. conf/deploy/balsa-backup@.timer runs it every night.
usage() {
    cat <<'END'
usage: bin/backup.sh CLUSTER FOLDER KEEP [OPTION]...

Saves a backup of the cluster with the id CLUSTER as FOLDER/CLUSTER-TIME.backup, and checks it. Only then does it delete
old backups, so that KEEP remain. It deletes only backups that it has saved itself, which FOLDER/CLUSTER.list names.
After each success it writes the time into FOLDER/CLUSTER.prom, as a metric for Prometheus.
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
rm -rf "$draft"
trap 'rm -rf "$draft"' EXIT
trap 'exit 130' HUP INT TERM
mkdir "$draft"

name=$cluster-$(date -u +%Y%m%dT%H%M%SZ).backup
[ ! -e "$folder/$name" ] || fail 7 "$folder/$name exists" "check the clock, and try again"
"$client" backup save "$draft/$name" --cluster "$cluster" "$@" >/dev/null ||
    fail $? "no part of this backup is kept" "remove the cause, and run this again instead of adding to the draft"
"$client" backup inspect "$draft/$name" >/dev/null

# The list has the order in which the backups were saved, so a wrong clock cannot make the newest one seem old.
# A backup that has been moved or renamed no longer counts.
list=$folder/$cluster.list
touch "$list"
while IFS= read -r old; do
    case $old in
        */*) ;;
        "$cluster"-????????T??????Z.backup) [ ! -e "$folder/$old" ] || echo "$old" ;;
    esac
done <"$list" >"$draft/list"
echo "$name" >>"$draft/list"
sync "$draft/list"
mv "$draft/list" "$list"
mv "$draft/$name" "$folder/$name"
sync "$folder"
printf 'saved and checked %s\n' "$folder/$name"

# An old backup first loses its name, because that of a cluster with shards is a folder, which is deleted file by file.
count=$(wc -l <"$list")
while [ "$count" -gt "$keep" ] && IFS= read -r old; do
    mv "$folder/$old" "$draft/$old"
    rm -r "${draft:?}/$old"
    printf 'deleted %s\n' "$folder/$old"
    count=$((count - 1))
done <"$list"

cat >"$draft/metric" <<END
# HELP balsa_backup_success_timestamp_seconds When the last scheduled backup was saved and checked.
# TYPE balsa_backup_success_timestamp_seconds gauge
balsa_backup_success_timestamp_seconds{cluster="$cluster"} $(date +%s)
END
chmod 644 "$draft/metric"
mv "$draft/metric" "$folder/$cluster.prom"
