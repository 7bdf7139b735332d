import type { NodeFact } from '../../facts/cluster-facts.ts';

/** `verify` and the audit have this rule in common, and judge different facts. */
export const apiUnservedTexts = {
  code: 'api-unserved',
  severity: 'warning',
  title: 'a registered API does not answer',
  why: 'while the API does not answer, namespaces cannot be deleted. If it is an API for metrics, autoscaling and kubectl top stop too',
  fix: 'repair the service behind the API. If its software was removed, delete the reported APIService with kubectl delete',
} as const;

/** `verify` and the audit describe this fault with the same words. */
export const EARLY_CERTIFICATE = {
  code: 'certificate-not-yet-valid',
  severity: 'error',
  title: 'a certificate is not valid yet',
  why: 'nobody accepts it before that time. It was probably signed on a control plane whose clock was ahead',
} as const;

/** kubewright's approvers check for requests at least once a minute. */
const PATIENCE_MS = 120_000;

/**
 * Describes the problem with a kubelet's request for a serving certificate.
 * Undefined if there is none, or if the request is new.
 */
export function openRequest({ servingRequest }: NodeFact, now: Date): string | undefined {
  if (servingRequest === undefined) return undefined;
  const { name, state, since } = servingRequest;
  if (state === 'denied') return `its request ${name} for a serving certificate was denied`;
  return now.getTime() - Date.parse(since) < PATIENCE_MS
    ? undefined
    : `its request ${name} for a serving certificate has been pending since ${since}`;
}

export const WHY_CERTIFICATE =
  'the kubelet has no serving certificate, or will soon have none. kubectl logs, exec and port-forward then fail for pods on that node, and metrics-server has no metrics of it';

export const FIX_REQUEST =
  'compare the names and addresses in the request with those of the node, then run kubectl certificate approve REQUEST. In a kubewright cluster, journalctl -u kubewright-kubelet-approver on a control plane shows why it was not approved';

export const SAME_MACHINE_ID = {
  title: 'two machines have the same machine-id',
  why: 'DHCP servers and network plugins treat them as one machine',
  fix: 'on one of them, run rm /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup, and restart it',
} as const;

export const SAME_PRODUCT_UUID = {
  title: 'two machines have the same product_uuid',
  why: 'they are copies of one virtual machine. Storage and cloud drivers identify machines by it, and kubeadm requires a unique one',
  fix: 'give one of them another UUID in its hypervisor',
} as const;

export const SAME_MAC = {
  title: 'two machines have the same MAC address',
  why: 'packets for one machine reach the other, so connections break at random. Overlay networks drop the packets of one of them',
  fix: 'give the interface of one of them another MAC address in its hypervisor or network configuration',
} as const;

export const SAME_HOST_KEY = {
  title: 'two machines have the same SSH host key',
  fix:
    'on one of them, run rm /etc/ssh/ssh_host_* && ssh-keygen -A, and restart sshd. ' +
    'Then accept its new key on your workstation',
} as const;

export const FOREIGN_ENDPOINT = {
  title: 'the service kubernetes has an endpoint that is not a control plane',
  why: 'some API requests of pods go to an address without an API server of this cluster, and hang',
  fix: 'find the API server that advertises the address. The address of a removed API server disappears within a minute, unless --endpoint-reconciler-type is something else than lease',
} as const;

export const POLICIES_NOT_ENFORCED = {
  why: 'a node without the controller ignores new policies and new pods: pods there are reachable although a policy forbids it',
  fix: 'run kubectl -n kube-system get pods -l k8s-app=kube-router-netpol -o wide, and read the logs of pods that are not ready. If the DaemonSet is absent, kubewright apply installs it',
} as const;

export const SUPER_ADMIN_FILE = {
  why: 'its key bypasses all authorisation, and nobody can revoke it without replacing the CA. It also makes one control plane differ from the others',
} as const;
