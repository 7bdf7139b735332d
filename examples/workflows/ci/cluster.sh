# shellcheck shell=bash
# For scripts that log in to the nodes. The key stays in the memory of an agent, which ends with the script.

: "${CLUSTER_SSH_KEY:?must contain the private key in base64}"
eval "$(ssh-agent -s)" >/dev/null
trap 'kill "$SSH_AGENT_PID"' EXIT
printf %s "$CLUSTER_SSH_KEY" | base64 --decode | ssh-add -q - || {
  echo 'CLUSTER_SSH_KEY must contain only the base64 of a private key file without a passphrase.' >&2
  exit 1
}
unset CLUSTER_SSH_KEY

# Add flags that all commands need here, such as --sudo-password-env.
on_cluster() {
  kubewright "$@" --file cluster.yaml
}
