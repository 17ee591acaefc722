#!/bin/sh
# Creates a shared secret, or an authority and the certificates that it signs with the JDK's keytool; see security.md.
usage() {
    cat <<'END'
usage: bin/certs.sh secret FILE
       bin/certs.sh [--dir FOLDER] --secret FILE authority
       bin/certs.sh [--dir FOLDER] [--days N] authority
       bin/certs.sh [--dir FOLDER] [--days N] node ID [HOST ...]
       bin/certs.sh [--dir FOLDER] [--days N] client NAME [--role admin|write|read] [HOST ...]

secret     creates FILE with a random secret, for raft.tls.secret-file of all nodes and admins; they need nothing else
authority  creates authority.p12 (keep it away from the nodes), authority.pem, trust.p12, and password if it is missing;
           with --secret only the public authority.pem, for curl, browsers and clients with tokens
node       creates ID.p12 for the node with this id; HOST is where its peers reach it
client     creates NAME.p12; HOST is where the nodes reach it. Only the role admin, which bin/client.sh uses, needs HOST
By default FOLDER is certs, N is 365 (3650 for an authority), and HOST is 127.0.0.1 and localhost.
Nothing is ever overwritten.
Exit codes: 0 created, 2 usage, 6 no authority in FOLDER or no usable secret, 7 the file already exists,
            8 the file cannot be written, 70 keytool failed.
END
}
set -eu
umask 077
dir=certs days= role=admin secret=
while :; do
    case ${1:-} in
        --help | -h) usage; exit 0 ;;
        --dir) dir=${2:?--dir needs a folder}; shift 2 ;;
        --secret) secret=${2:?--secret needs a file}; shift 2 ;;
        --days) days=${2:?--days needs a number}; shift 2 ;;
        *) break ;;
    esac
done
[ $# -ge 1 ] || { usage >&2; exit 2; }
verb=$1
shift

home=$(readlink -f "$0")
home=${home%/bin/*}
# A secret needs no Java.
[ "$verb" = secret ] || . "$home/bin/java.sh"
[ -z "$secret" ] || [ "$verb" != authority ] || find_jars
fail() {
    printf '%s\nhint: %s\n' "$2" "$3" >&2
    exit "$1"
}

# create FILE TEXT: the shell refuses to overwrite a file that appears meanwhile.
create() {
    { mkdir -p -- "$(dirname -- "$1")" && (set -C && printf '%s\n' "$2" >"$1"); } ||
        fail 8 "$1 cannot be written" "choose a folder that you may write to"
}
if [ -n "$secret" ]; then
    [ "$verb $#$days" = 'authority 0' ] || fail 2 "--secret goes only with authority" "bin/certs.sh --secret FILE authority"
    pem=$("$java" -XX:TieredStopAtLevel=1 -Xlog:all=off:stdout -cp "$jars" io.balsa.launcher.AuthorityOfSecret "$secret") || exit
    file=$dir/authority.pem
    umask 022
    [ -e "$file" ] || create "$file" "$pem"
    [ "$(cat "$file")" = "$pem" ] || fail 7 "$file exists already, for another secret" "delete it first, or use another --dir"
    echo "made $file, which is public"
    exit 0
elif [ "$verb" = secret ]; then
    case $#:${1:-} in 1: | 1:-* | [!1]* | 1[!:]*) fail 2 "secret needs the name of one file" "bin/certs.sh secret cluster.secret" ;; esac
    [ ! -e "$1" ] || fail 7 "$1 exists already" "keep it if a cluster uses it; security.md says how to rotate a secret"
    random=$(od -An -v -N32 -tx1 /dev/urandom | tr -d ' \n')
    [ ${#random} = 64 ] || fail 70 "od has not read /dev/urandom" "openssl rand -hex 32 makes a secret too"
    create "$1" "$random"
    echo "made $1: copy it to each node, and name it in raft.tls.secret-file"
    exit 0
fi

[ "$verb" != authority ] || : "${days:=3650}"
: "${days:=365}"
keytool=${java%java}keytool
command -v "$keytool" >/dev/null || fail 2 "there is no $keytool" "install a JDK, 25 or newer, or set JAVA_HOME to one"
case $days in 0* | *[!0-9]*) fail 2 "--days $days is not a number" "write --days 365" ;; esac

new() {
    [ ! -e "$1" ] || fail 7 "$1 exists already" "delete it first if it is no longer needed, or use another --dir"
}
begin() {
    work=$(mktemp -d "$dir/.new.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    trap 'exit 130' HUP INT TERM
}
run() {
    "$keytool" "$@" -storetype PKCS12 -storepass:file "$dir/password" >"$work/out" 2>&1 || {
        cat "$work/out" >&2
        fail 70 "keytool has failed" "its output is above"
    }
}
key() {
    run -genkeypair -keystore "$work/new.p12" -alias key -keyalg EC -groupname secp256r1 -validity "$days" "$@"
}
# Checks a name, which becomes part of a certificate and of a file name. PKCS12 is a format that both Java and OpenSSL
# read.
named() {
    case $1 in
        '' | -* | .* | *[!A-Za-z0-9._-]*) fail 2 "'$1' is not a valid name" "use letters, digits, dots, dashes, underscores" ;;
    esac
    [ -f "$dir/authority.p12" ] || fail 6 "there is no authority in $dir" "bin/certs.sh --dir $dir authority"
    new "$dir/$1.p12"
}
issue() {
    urn=$1 file=$dir/$2.p12 names=uri:$1
    shift 2
    [ $# -gt 0 ] || [ "$role" = read ] || [ "$role" = write ] || set -- 127.0.0.1 localhost
    for host; do
        case $host in
            *[!0-9A-Za-z.:-]* | '') fail 2 "'$host' is not a valid host" "write names or addresses, such as db1.example 10.0.0.1" ;;
            *:* | [0-9]*.*[0-9]) names=$names,ip:$host ;;
            *) names=$names,dns:$host ;;
        esac
    done
    begin
    key -dname "CN=${urn##*:}"
    run -certreq -keystore "$work/new.p12" -alias key -file "$work/request"
    run -gencert -keystore "$dir/authority.p12" -alias key -infile "$work/request" -outfile "$work/reply" -rfc \
        -validity "$days" -ext san="$names" -ext ku:c=digitalSignature -ext eku=serverAuth,clientAuth
    cat "$dir/authority.pem" >>"$work/reply"
    run -importcert -noprompt -keystore "$work/new.p12" -alias key -file "$work/reply"
    mv "$work/new.p12" "$file"
    echo "made $file: $names, for $days days"
}

case $verb in
    authority)
        [ $# -eq 0 ] || fail 2 "authority takes no arguments" "bin/certs.sh --help"
        for file in authority.p12 authority.pem trust.p12; do new "$dir/$file"; done
        mkdir -p "$dir"
        begin
        [ -s "$dir/password" ] || od -An -N24 -tx1 /dev/urandom | tr -d ' \n' >"$dir/password"
        key -dname "CN=Balsa authority" -ext bc:c=ca:true,pathlen:0 -ext ku:c=keyCertSign,cRLSign
        run -exportcert -rfc -keystore "$work/new.p12" -alias key -file "$dir/authority.pem"
        run -importcert -noprompt -keystore "$dir/trust.p12" -alias authority -file "$dir/authority.pem"
        mv "$work/new.p12" "$dir/authority.p12"
        echo "made an authority in $dir, for $days days"
        ;;
    node)
        named "${1:-}"
        id=$1
        shift
        issue "urn:balsa:node:$id" "$id" "$@"
        ;;
    client)
        named "${1:-}"
        id=$1
        shift
        [ "${1:-}" != --role ] || { role=${2:?--role needs admin, write or read}; shift 2; }
        case $role in admin | write | read) ;; *) fail 2 "'$role' is not a role" "admin, write or read" ;; esac
        issue "urn:balsa:$role:$id" "$id" "$@"
        ;;
    *) fail 2 "it cannot make '$verb'" "bin/certs.sh --help" ;;
esac
