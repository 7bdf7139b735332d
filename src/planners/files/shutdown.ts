import { END_TRAFFIC, RECORD_INPUTS } from '../../shell/remote-paths.ts';
import { command } from '../../shell/quote.ts';
import { KUBELET_CONF } from '../../facts/kubernetes-paths.ts';
import type { NodeFile } from '../documents/patches.ts';

export const SHUTDOWN_UNIT = 'kubewright-shutdown.service';
const UNIT_PATH = `/etc/systemd/system/${SHUTDOWN_UNIT}`;

/** The files that the unit is started with. */
export const SHUTDOWN_INPUTS: readonly string[] = [END_TRAFFIC, UNIT_PATH];

const kubectl = (...words: readonly string[]): string =>
  command(
    'kubectl',
    '--kubeconfig',
    KUBELET_CONF,
    '--cache-dir',
    '/run/kubewright/shutdown-cache',
    '--request-timeout=5s',
    ...words,
  );

/** One manifest for each running pod: enough for kubectl to know what to patch. */
const PODS = [
  '{{range .items}}{{if eq .status.phase "Running"}}',
  '{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":{{printf "%q" ' +
    '.metadata.namespace}},"name":{{printf "%q" .metadata.name}}}}{{"\\n"}}',
  '{{end}}{{end}}',
].join('');

/**
 * Tells the cluster that the pods of a machine are not ready any more, before the machine stops them. The kubelet's own
 * graceful shutdown does not do this (https://github.com/kubernetes/kubernetes/issues/116965), and it works only if
 * logind starts the shutdown. The kubelet has stopped by then, so it does not set the pods ready again.
 * Its credentials allow changes to its own node and pods only.
 */
const SCRIPT = `#!/bin/sh
# Written by kubewright. \
Runs when the machine shuts down: services stop sending requests to its pods before the pods end.
[ "$(systemctl is-system-running)" = stopping ] && [ -e ${KUBELET_CONF} ] || exit 0
export LC_ALL=C
node=$(${kubectl('auth', 'whoami', '-o', 'jsonpath={.status.userInfo.username}')}) || exit 0
node=\${node#system:node:}
condition=$(printf '{"status":{"conditions":[{"type":"Ready","status":"False","reason":"NodeShutdown","message":"the \
machine shuts down","lastTransitionTime":"%s"}]}}' "$(date -u +%Y-%m-%dT%H:%M:%SZ)")
${kubectl('patch', 'node')} "$node" --subresource=status --type=strategic -p "$condition"
${kubectl('get', 'pods', '--all-namespaces', '-o', `go-template=${PODS}`)} --field-selector "spec.nodeName=$node" |
  ${kubectl('patch', '-f', '-', '--subresource=status', '--type=strategic')} -p "$condition"
# Proxies on other nodes learn it within a second or two, and later if they are busy.
sleep 5
`;

/**
 * systemd stops units in the reverse order of their start: first the kubelet, then this unit, then the proxy, the
 * runtime and the network.
 */
const UNIT = `# Written by kubewright.
[Unit]
Description=Ends the traffic to this machine's pods when it shuts down
Wants=network-online.target
After=network-online.target containerd.service kubewright-api-proxy.service
Before=kubelet.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStartPre=-${RECORD_INPUTS} ${SHUTDOWN_UNIT} ${SHUTDOWN_INPUTS.join(' ')}
ExecStart=/bin/true
ExecStop=-${END_TRAFFIC}
TimeoutStopSec=20

[Install]
WantedBy=multi-user.target
`;

export const shutdownFiles: readonly NodeFile[] = [
  { path: END_TRAFFIC, mode: '755', text: SCRIPT },
  { path: UNIT_PATH, mode: '644', text: UNIT },
];
