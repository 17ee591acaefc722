#!/bin/bash
# Makes the files beside this script with openssl, cfssl and vault. Their keys are for tests only. The certificates are
# valid from ten years ago for eighty years, and those of nodes are for node n1 on localhost.
set -eu
out=$(dirname "$(readlink -f "$0")") work=$(mktemp -d) vault=
trap '[ -z "$vault" ] || kill "$vault"; rm -rf "$work"' EXIT
cd "$work"
mkdir openssl cfssl vault
node=URI:urn:balsa:node:n1,DNS:localhost,IP:127.0.0.1
both=extendedKeyUsage=serverAuth,clientAuth
authority=(basicConstraints=critical,CA:true keyUsage=keyCertSign)

cd openssl
printf '%s\n' '[ca]' default_ca=d '[d]' database=../index new_certs_dir=.. rand_serial=yes default_md=default policy=p \
    unique_subject=no "default_startdate=$(date -d '10 years ago' +%Y)0101000000Z" default_days=25600 '[p]' \
    commonName=optional >../ca.cnf
touch ../index
# sign NAME KEY ISSUER SUBJECT EXTENSION...
sign() {
    local issuer=(-cert "$3.crt" -keyfile "$3.key")
    [ "$1" != "$3" ] || issuer=(-selfsign -keyfile "$3.key")
    openssl req -new -key "$2.key" -subj "$4" -out ../request
    openssl ca -batch -notext -config ../ca.cnf "${issuer[@]}" -in ../request -out "$1.crt" ${until:+-enddate $until} \
        -extfile <(printf '%s\n' "${@:5}")
}
for key in root upper lower namesake ec; do openssl ecparam -name prime256v1 -genkey -out $key.key; done
sign root root root /CN=root "${authority[@]}"
sign namesake namesake namesake /CN=root "${authority[@]}"
sign upper upper root /CN=upper "${authority[@]}"
sign lower lower upper /CN=lower "${authority[@]}"
until=20200101000000Z sign lower-expired lower upper /CN=lower "${authority[@]}"
openssl genrsa -traditional -out rsa.key 2048
openssl ecparam -name secp384r1 -genkey -noout -out p384.key
openssl ecparam -name secp256k1 -genkey -noout -out k256.key
openssl genpkey -algorithm ed25519 -out ed25519.key
openssl genpkey -algorithm rsa-pss -out pss.key
openssl genpkey -algorithm rsa-pss -pkeyopt rsa_pss_keygen_md:sha256 -pkeyopt rsa_pss_keygen_mgf1_md:sha256 \
    -pkeyopt rsa_pss_keygen_saltlen:32 -out pss-sha256.key
for key in rsa ec p384 k256 ed25519 pss pss-sha256; do sign $key $key root /CN=n1 subjectAltName=$node $both; done
sign deep ec lower /CN=n1 subjectAltName=$node $both
sign no-subject rsa root / subjectAltName=critical,$node $both keyUsage=critical,digitalSignature,keyEncipherment
sign server-only ec root /CN=n1 subjectAltName=$node extendedKeyUsage=serverAuth
sign client-only ec root /CN=alice subjectAltName=URI:urn:balsa:admin:alice extendedKeyUsage=clientAuth
sign admin p384 root /CN=alice subjectAltName=URI:urn:balsa:admin:alice,DNS:localhost,IP:127.0.0.1 $both
sign no-owner ec root /CN=n1 subjectAltName=DNS:localhost $both
sign in-a-domain ec root /CN=n1 subjectAltName=DNS:urn:balsa:admin:www.example.org $both
openssl pkey -in rsa.key -out rsa-pkcs8.key
openssl pkey -in ec.key -text -out ec-text.key
openssl pkey -in ec.key -aes256 -passout pass:password-of-tests -out encrypted.key
openssl rsa -in rsa.key -traditional -aes256 -passout pass:password-of-tests -out encrypted-rsa.key
openssl pkey -in ec.key -pubout -out ec.pub
openssl req -new -key ec.key -subj /CN=n1 -out ec.csr
openssl x509 -in ec.crt -text -out ec-text.crt
openssl x509 -in root.crt -outform der -out root.der
openssl x509 -in root.crt -addtrust serverAuth -addtrust clientAuth -setalias root -out root-trusted.crt
openssl x509 -in root.crt -addreject clientAuth -out root-rejected.crt
openssl pkcs12 -export -nokeys -in root.crt -passout pass:password-of-tests -out no-keys.p12
openssl pkcs12 -export -inkey ec.key -in ec.crt -certfile root.crt -passout pass:password-of-tests -out ec.p12
openssl pkcs12 -in ec.p12 -nodes -passin pass:password-of-tests -out bags.pem
# store NAME PASSWORD OPTION...
store() { openssl pkcs12 -export -inkey ec.key -in ec.crt -out "$1.p12" -passout "pass:$2" "${@:3}"; }
store no-password ''
store no-password-legacy '' -legacy
store blanks ' password of tests '
store camellia password-of-tests -certpbe camellia-256-cbc
store camellia-key password-of-tests -keypbe camellia-256-cbc
store md5-mac password-of-tests -macalg md5
store plain-key password-of-tests -keypbe NONE
openssl dsaparam -genkey -noout -out dsa.key 2048
openssl req -x509 -key dsa.key -subj /CN=n1 -days 25600 -out dsa.crt
rm root.key upper.key lower.key namesake.key

cd ../cfssl
echo '{"signing": {"default": {"usages": ["signing", "key encipherment", "server auth", "client auth"],
    "expiry": "700800h", "backdate": "87600h"}}}' >../config.json
echo '{"CN": "cfssl"}' | cfssl gencert -initca - | cfssljson -bare ca
# The authority's certificate is signed again, because cfssl cannot backdate it.
(cd .. && cp cfssl/ca-key.pem ca.key && cd openssl && sign ../ca ../ca ../ca /CN=cfssl "${authority[@]}")
mv ../ca.crt ca.pem
echo '{"CN": "n1", "hosts": ["urn:balsa:node:n1", "localhost", "127.0.0.1"]}' |
    cfssl gencert -ca ca.pem -ca-key ca-key.pem -config ../config.json - | cfssljson -bare n1
rm ca-key.pem ./*.csr

cd ../vault
export VAULT_ADDR=http://127.0.0.1:${VAULT_PORT:-38200} VAULT_TOKEN=tests
vault server -dev -dev-no-store-token -dev-root-token-id=tests -dev-listen-address="${VAULT_ADDR#*//}" >../log 2>&1 &
vault=$!
for _ in $(seq 60); do ! vault token lookup >/dev/null 2>&1 || break; sleep 1; done
for path in root pki; do vault secrets enable -path=$path -max-lease-ttl=700000h pki; done
vault write -field=certificate root/root/generate/internal common_name=vault ttl=620000h not_before_duration=87600h >ca.pem
vault write -field=csr pki/intermediate/generate/internal common_name=intermediate |
    vault write -field=certificate root/root/sign-intermediate csr=- format=pem_bundle ttl=610000h \
        not_before_duration=87600h | vault write pki/intermediate/set-signed certificate=-
vault write pki/roles/balsa allow_any_name=true allowed_uri_sans='urn:balsa:*' ttl=600000h not_before_duration=87000h
issue=(pki/issue/balsa common_name=localhost ip_sans=127.0.0.1 uri_sans=urn:balsa:node:n1)
vault write -field=certificate "${issue[@]}" format=pem_bundle >bundle.pem
vault write -format=json "${issue[@]}" >answer.json
vault write "${issue[@]}" >table.txt

cd ..
cp -r openssl cfssl vault "$out"
