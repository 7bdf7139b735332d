/** A pod may have to pull its image, or its node may have just rebooted. */
export const WEBHOOK_SECONDS = 180;

/**
 * Shell function `admitted COMMAND...`, for writes that may come while the pod of a webhook starts again. It repeats the
 * command as long as a webhook does not answer. `kubectl uncordon` ends with 0 even then, so its words decide.
 */
export const ADMITTED = `admitted() (
  told=
  is_answered() {
    code=0; said=$("$@" 2>&1) || code=$?
    case $said in *'failed calling webhook '*) code=1; return 1 ;; esac
  }
  if ! is_answered "$@"; then
    webhook=\${said#*failed calling webhook }
    kw_pause=2 kw_until ${WEBHOOK_SECONDS} "the webhook \${webhook%%:*} to answer" is_answered "$@" || :
  fi
  [ "$code" = 0 ] || printf '%s\\n' "$said"
  exit "$code"
)`;
