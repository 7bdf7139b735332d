# Signs a request for a client certificate with the files of the CA. Prints the certificate, or why there is none.
REQUEST=
VALID_SECONDS=
ADMIN_CONF=
PKI_DIR=
NEW_PKI_DIR=
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin; export PATH
d=$(mktemp -d) || exit 1
trap 'rm -rf "$d"' EXIT
. "$EXIT_ON_SIGNAL"

# A rotation issues admin.conf with the new CA once all API servers trust that CA. Before that, they would reject it.
cas=$PKI_DIR
if {
  openssl x509 -in "$NEW_PKI_DIR/ca.crt" -out "$d/new.crt" &&
    sed -n 's/^ *client-certificate-data: *//p' "$ADMIN_CONF" | base64 -d |
    openssl verify -no_check_time -partial_chain -CAfile "$d/new.crt"
} > /dev/null 2>&1; then cas=$NEW_PKI_DIR; fi

printf %s "$REQUEST" > "$d/request"
: > "$d/index"
printf '%s\n' '[own]' "database=$d/index" "serial=$d/serial" policy=names x509_extensions=client \
  '[names]' commonName=supplied organizationName=optional \
  '[client]' basicConstraints=critical,CA:false keyUsage=critical,digitalSignature extendedKeyUsage=clientAuth \
  authorityKeyIdentifier=keyid > "$d/config"

# Only "openssl ca" takes times in OpenSSL 3.0. The certificate starts early, because the clocks of API servers differ.
now=$(date +%s)
if openssl ca -batch -config "$d/config" -name own -cert "$cas/ca.crt" -keyfile "$cas/ca.key" -in "$d/request" \
  -startdate "$(date -u -d "@$((now - 300))" +%Y%m%d%H%M%SZ)" \
  -enddate "$(date -u -d "@$((now + VALID_SECONDS))" +%Y%m%d%H%M%SZ)" \
  -md sha256 -rand_serial -preserveDN -notext -outdir "$d" -out "$d/certificate" > "$d/log" 2>&1 < /dev/null
then cat "$d/certificate"; else grep -v '^Using configuration' "$d/log" || :; fi
