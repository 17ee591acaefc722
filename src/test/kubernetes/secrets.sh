# shellcheck shell=bash disable=SC2154
# Sourced by scenario.sh: the Secrets with the shared secret, certificates and tokens.

# Helm creates these two itself, but not for helm template.
create_shared_secret() {
    openssl rand -hex 32 | k create secret generic balsa-secret --from-file secret=/dev/stdin >/dev/null
}

create_app_token() {
    local token
    token=$(openssl rand -hex 32)
    k create secret generic balsa-app --from-literal "token=$token" --from-literal "tokens=write app $token" >/dev/null
}

# issue FOLDER DAYS create|replace: certificates for five pods and the backup, as the Secret balsa-tls.
issue() {
    local pod
    for pod in balsa-{0..4}; do
        bin/certs.sh --dir "$1" --days "$2" node "$pod" "$pod.balsa.$ns.svc.cluster.local" balsa-http "balsa-http.$ns.svc"
    done >/dev/null
    bin/certs.sh --dir "$1" --days "$2" client backup >/dev/null
    mkdir "$1/secret"
    cp "$1"/{balsa-*.p12,backup.p12,trust.p12,password,authority.pem} "$1/secret"
    k create secret generic balsa-tls --from-file "$1/secret" --dry-run=client -o yaml | k "$3" -f - >/dev/null
}

secrets() {
    bin/certs.sh --dir "$work/certs" authority >/dev/null
    issue "$work/certs" 30 create
    (umask 077 && od -An -N16 -tx1 /dev/urandom | tr -d ' \n' >"$work/token" &&
        echo "admin scenario $(cat "$work/token")" >"$work/tokens")
    k create secret generic balsa-tokens --from-file "$work/tokens" >/dev/null
    k create secret generic client --from-file "$work/token" --from-file "$work/certs/authority.pem" >/dev/null
}

# issue_pem DAYS VALUES: does the work of cert-manager for the Certificates that the chart has with these values.
issue_pem() {
    local secret names folder=$work/pem key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes)
    mkdir -p "$folder"
    [ -f "$folder/ca.crt" ] ||
        openssl req -x509 "${key[@]}" -subj /CN=balsa -days 3650 -keyout "$folder/ca.key" -out "$folder/ca.crt" 2>/dev/null
    render --set "certManager.issuerRef.name=any,$2" --show-only templates/certificates.yaml | awk -F'"' '
        /^  secretName: / { printf "\n%s ", substr($0, 15) }
        /^  uris: / { printf "URI:%s", $2 }
        /^    - / { printf ",DNS:%s", substr($0, 7) }
        END { print "" }' | grep . >"$folder/wanted"
    while read -r secret names; do
        openssl req -x509 "${key[@]}" -subj / -days "$1" -CA "$folder/ca.crt" -CAkey "$folder/ca.key" \
            -addext "subjectAltName=critical,$names" -addext basicConstraints=critical,CA:FALSE \
            -addext keyUsage=critical,digitalSignature -addext extendedKeyUsage=serverAuth,clientAuth \
            -keyout "$folder/tls.key" -out "$folder/tls.crt" 2>/dev/null
        k create secret generic "$secret" --type kubernetes.io/tls --from-file "$folder/ca.crt" \
            --from-file "$folder/tls.crt" --from-file "$folder/tls.key" --dry-run=client -o yaml | k apply -f - >/dev/null
    done <"$folder/wanted"
}

# await_certificate DAYS POD...: the pods use a certificate that ends after so many days.
await_certificate() {
    local pod
    for pod in "${@:2}"; do
        await "$pod has its new certificate" logged "$pod" "valid until $(date -u -d "$1 days" +%Y-%m)"
    done
}
