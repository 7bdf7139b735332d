#!/bin/sh
# Written by kubewright. Renews the certificates of this control plane if one of them is due.
# To run it now: systemctl start kubewright-certificate-renewal.service

SEARCH_PATH=
STATE=
DAYS=
RENEWED_FILES=
RENEWAL_MARK=
AUTHORITIES=
RUN=

set -u
umask 077
export PATH="$SEARCH_PATH"
export LC_ALL=C
KW_IN=$RUNTIME_DIRECTORY kw_pause=2

. "$FUNCTIONS"
is_due() { ! are_valid "$DAYS" $RENEWED_FILES; }

is_due || [ -e "$RENEWAL_MARK" ] || finish not-due
. "$AWAIT_UNFINISHED"
are_valid 0 $AUTHORITIES || finish failed 'a CA has expired, or the clock is wrong'
mkdir -p "$RUN"; exec 9>> "$RUN/lock"
trap 'finish failed "the renewal was stopped"' TERM
lock || put_off 'a run of kubewright has locked this node'
# In a condition, set -e would have no effect.
(set -e; umask 022; renew) > "$KW_IN/log" 2>&1
status=$?
cat "$KW_IN/log"
[ "$status" = 0 ] || finish failed "$(grep -v 'stack trace' "$KW_IN/log" | tail -n 1)"
finish renewed
