/**
 * Shell functions for the key that signed a token:
 * - `kw_key_id FILE`: the name of the first public key in a file (kubernetes, `pkg/serviceaccount/jwt.go`).
 * - `kw_token_key`: the name of the key in the header of the token on standard input. Empty for other texts.
 */
export const TOKEN_KEY_SHELL = `
kw_key_id() { openssl pkey -pubin -in "$1" -pubout -outform DER \
| openssl dgst -sha256 -binary | base64 -w0 | tr '+/' '-_' | tr -d '='; }
kw_token_key() { head -c 2048 | cut -d. \
-f1 | tr '_-' '/+' | base64 -d 2> /dev/null | sed -n 's/.*"kid":"\\([A-Za-z0-9_-]*\\)".*/\\1/p'; }`.trim();
