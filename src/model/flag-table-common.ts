import { cluster, each, file, managed, type FlagRules } from './flag-rule.ts';

/** Flags that the Kubernetes programs share: serving, metrics, logging. */
export const commonFlagRules: FlagRules = {
  ...each(managed('the process would only print something and exit'), ['help', 'version']),
  ...each(cluster('how the process opens a port, not where'), ['permit-address-sharing', 'permit-port-sharing']),
  profiling: cluster('a handler on the port that is served anyway'),
  vmodule: cluster('its "file" is a pattern of source files'),
  ...each(file('a file that every control plane must have'), ['allow-metric-labels-manifest', 'tls-sni-cert-key']),
};

/**
 * Flags that kube-controller-manager and kube-scheduler share.
 * Both serve on loopback, and are clients of the API server on their node.
 */
export const controllerFlags: FlagRules = {
  ...commonFlagRules,
  ...each(managed('kubeadm sets it to the API server on the same control plane'), [
    'kubeconfig',
    'authentication-kubeconfig',
    'authorization-kubeconfig',
    'master',
  ]),
  ...each(managed('kubeadm sets it, to files that it creates'), ['client-ca-file', 'requestheader-client-ca-file']),
  ...each(file('a file or directory that every control plane must have'), [
    'cert-dir',
    'tls-cert-file',
    'tls-private-key-file',
  ]),
  'secure-port': managed('the kubelet and the checks use it for health checks'),
  'leader-elect': managed('it runs on every control plane, and only one instance may be active'),
  'authentication-skip-lookup': cluster('whether the process uses the kubeconfig, not which one'),
  'authorization-always-allow-paths': cluster('paths of HTTP requests, not of files'),
  'requestheader-allowed-names': cluster('names of client certificates that the cluster issues'),
};
