# `kw_fetch URL ARCHIVE_SHA256 [MEMBER SHA256]...`: downloads a published file and makes blobs of it, like an upload.
# It compares each program with its digest before the program gets the name of a blob. It deletes wrong files, and
# syncs right ones to disk first. From an archive, it unpacks only the programs, which may be named `./NAME` or `NAME`
# there. Uses `kw_sha`.

BLOB_DIR=
WHOLE_FILE=
FETCH_ATTEMPTS=8

kw_unfetched() { rm -rf "$fetched"; printf '%s %s\n' "$url" "$1"; exit 1; }
kw_fetch() {
  url=$1; archive=$2; fetched=$BLOB_DIR/$(printf %s "$url" | sha256sum | cut -c1-16).fetched; shift 2
  rm -rf "$fetched"; mkdir -p "$fetched/in"
  attempts=0
  until . "$CURL" -C - -o "$fetched/file" "$url"; do
    # 33: the server has no ranges. The others are broken connections, after which curl's own --retry gives up.
    case $? in 33) rm -f "$fetched/file" ;; 16|18|35|52|55|56|92) ;; *) attempts="$FETCH_ATTEMPTS" ;; esac
    attempts=$((attempts + 1))
    [ "$attempts" -lt "$FETCH_ATTEMPTS" ] || kw_unfetched 'could not be downloaded by this machine'
  done
  if [ "$1" != "$WHOLE_FILE" ]; then
    [ "$archive" = "$WHOLE_FILE" ] || [ "$(kw_sha "$fetched/file")" = "$archive" ] \
      || kw_unfetched "differs from the planned archive (sha256 $(kw_sha "$fetched/file"), not $archive): deleted"
    printf '%s\n' "$@" | sed -n 'p;n' > "$fetched/members"
    tar -xzf "$fetched/file" -C "$fetched/in" --no-same-owner --no-same-permissions --no-anchored \
      -T "$fetched/members" || kw_unfetched 'is no archive with the programs that it is to hold'
  fi
  while [ $# -gt 0 ]; do
    if [ "$1" = "$WHOLE_FILE" ]; then from=$fetched/file; else from=$fetched/in/$1; fi
    [ -f "$from" ] && [ ! -L "$from" ] || kw_unfetched "holds no $1"
    [ "$(kw_sha "$from")" = "$2" ] \
      || kw_unfetched "gave other bytes than were planned (sha256 $(kw_sha "$from"), not $2): deleted"
    sync -d "$from" && mv -f "$from" "$BLOB_DIR/$2"; shift 2
  done
  rm -rf "$fetched"
}
