# `judge CERTIFICATE KEY CA` prints what is wrong with them, as `certificate`, `key`, `unpaired` or `unsigned`.

PKI_DIR=

judge() {
  of_certificate=$(printf '%s\n' "$1" | openssl x509 -noout -pubkey) || { echo certificate; return; }
  of_key=$(printf '%s\n' "$2" | openssl pkey -pubout) || { echo key; return; }
  if [ "$of_certificate" != "$of_key" ]; then echo unpaired
  elif [ -n "$3" ] && openssl x509 -noout -in "$3" &&
    ! printf '%s\n' "$1" | openssl verify -no_check_time -partial_chain -CAfile "$3" > /dev/null; then echo unsigned
  fi
}
pair() {
  [ -s "$1" ] && [ -s "$2" ] || return 0
  case $(judge "$(cat "$1")" "$(cat "$2")" "$3") in
    certificate) echo "flaw|$1|unreadable" ;;
    key) echo "flaw|$2|unreadable" ;;
    unpaired) echo "flaw|$1|unpaired"; echo "flaw|$2|unpaired" ;;
    unsigned) echo "flaw|$1|unsigned" ;;
  esac
}
embedded() { sed -n "s/^ *$1-data: *//p" "$2" | base64 -d; }
kubeconfig() {
  ! grep -qs certificate-authority-data "$1" || embedded certificate-authority "$1" | openssl x509 -noout ||
    echo "flaw|$1|unreadable"
  grep -qs client-key-data "$1" || return 0
  case $(judge "$(embedded client-certificate "$1")" "$(embedded client-key "$1")" "$PKI_DIR/ca.crt") in
    '') ;;
    unsigned) echo "flaw|$1|unsigned" ;;
    *) echo "flaw|$1|unreadable" ;;
  esac
}
