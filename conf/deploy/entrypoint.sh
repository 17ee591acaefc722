#!/bin/sh
# Starts the node of the image. For the configurations in this folder, it first creates the credentials that they name.
# shellcheck disable=SC3013
set -eu
bin=/opt/balsa/bin folder=/data/credentials

create() {
    umask 077
    mkdir -p $folder
    # Containers that share the folder start together.
    exec 9>>$folder/.lock
    flock 9
    [ -s $folder/secret ] || { rm -f $folder/secret && $bin/certs.sh secret $folder/secret; }
    if [ ! -s $folder/authority.pem ] || [ $folder/secret -nt $folder/authority.pem ]; then
        rm -f $folder/authority.pem
        $bin/certs.sh --dir $folder --secret $folder/secret authority
    fi
    if [ ! -s $folder/tokens ]; then
        od -An -N32 -tx1 /dev/urandom | tr -d ' \n' >$folder/app.token
        echo "write app $(cat $folder/app.token)" >$folder/tokens
    fi
    sync $folder/* $folder
}

# Each node of compose.yml has its own /data. With a secret of its own, it would never reach the others.
if [ "${1:-}" = deploy/compose.conf ] && [ ! -s $folder/secret ] && ! mountpoint -q $folder; then
    cat >&2 <<END
the nodes must share a secret, but $folder is not a volume
hint: in compose.yml, add "credentials:$folder" to the volumes of each node, and "credentials:" to the volumes at its end
END
    exit 6
fi

case ${1:-} in
    deploy/container.conf | deploy/compose.conf | deploy/replicas.conf)
        (create >/dev/null)
        cat >&2 <<END
The secret in $folder protects this cluster. As an admin:
  docker exec CONTAINER $bin/client.sh --config $1 status
From the host, through the published port:
  docker cp CONTAINER:$folder .
  bin/client.sh --endpoints https://localhost:8051 --secret-file credentials/secret status
Applications and the dashboard need only authority.pem, and app.token, which may read and write:
  curl --cacert credentials/authority.pem -H "Authorization: Bearer \$(cat credentials/app.token)" \\
    https://localhost:8051/api/v1/kv/greeting
END
        ;;
esac
exec $bin/node.sh "$@"
