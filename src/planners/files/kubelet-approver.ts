import { ADMIN_CONF, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import { DECLARED_ENTRY, KUBELET_ADDRESSES, OWN_PREFIX } from '../../facts/kubelet-addresses.ts';
import { OWN_API_SERVER, OWN_URL, kubectl } from '../../shell/kubectl.ts';
import { APPROVE_KUBELETS, RECORD_INPUTS } from '../../shell/remote-paths.ts';
import type { NodeFile } from '../documents/patches.ts';
import { shellFile } from '../../shell/shell-file.ts';

export const KUBELET_APPROVER_UNIT = 'kubewright-kubelet-approver.service';
const UNIT_PATH = `/etc/systemd/system/${KUBELET_APPROVER_UNIT}`;

/** The files that the approver is started with. */
export const KUBELET_APPROVER_INPUTS: readonly string[] = [APPROVE_KUBELETS, UNIT_PATH];

const { namespace, name } = KUBELET_ADDRESSES;
const get = (...words: readonly string[]): string => kubectl('--request-timeout=30s', 'get', ...words);
const API_CERTIFICATE = `${PKI_DIR}/apiserver.crt`;
const ADDRESSES = '{{range $node, $addresses := .data}}{{$node}} {{$addresses}}{{"\\n"}}{{end}}';
const SERVING_REQUESTS = [
  'certificatesigningrequests',
  '--field-selector',
  'spec.signerName=kubernetes.io/kubelet-serving',
];
const PENDING = '{{if .status.conditions}}{{else}}pending{{"\\n"}}{{end}}';
/**
 * Nodes choose the names of their requests. Everything that a node wrote is escaped, so that one request is one line.
 */
const REQUESTS = [
  '{{range .items}}{{if .status.conditions}}{{else}}',
  '{{.spec.username | urlquery}} {{.metadata.creationTimestamp}} {{.metadata.name | urlquery}}',
  ' {{range .spec.groups}}{{. | urlquery}},{{end}} {{range .spec.usages}}{{. ' +
    '| urlquery}},{{end}} {{.spec.request}}{{"\\n"}}',
  '{{end}}{{end}}',
].join('');

const WATCH = kubectl('--request-timeout=60s', 'get', ...SERVING_REQUESTS, '--watch', '-o', `go-template=${PENDING}`);

/** Approves certificate requests of kubelets at any time, also without a run of kubewright. */
const SCRIPT = shellFile('planners/files/approve-kubelets.sh', {
  values: { NAMESPACE: namespace, CONFIG_MAP: name, ADMIN_CONF, OWN_PREFIX, DECLARED_ENTRY, API_CERTIFICATE },
  shell: {
    OWN_API_SERVER,
    LIST_REQUESTS: get(...SERVING_REQUESTS, '-o', `go-template=${REQUESTS}`),
    GET_ADDRESSES: get('-n', namespace, 'configmap', name, '--ignore-not-found', '-o', `go-template=${ADDRESSES}`),
    // The server's table is a hundred times smaller than the Nodes.
    LIST_NODES: get('nodes', '--no-headers', '-o', 'wide'),
    APPROVE: kubectl('--request-timeout=30s', 'certificate', 'approve'),
    OWN_URL,
    EXEC_WATCH: `exec ${WATCH}`,
  },
});

const UNIT = `# Written by kubewright.
[Unit]
Description=Approves serving certificates of the cluster's kubelets
After=network.target
StartLimitIntervalSec=0

[Service]
RuntimeDirectory=kubewright-kubelet-approver
ExecStartPre=-${RECORD_INPUTS} ${KUBELET_APPROVER_UNIT} ${KUBELET_APPROVER_INPUTS.join(' ')}
ExecStart=${APPROVE_KUBELETS}
Restart=always
RestartSec=10
MemoryMax=512M

[Install]
WantedBy=multi-user.target
`;

export const kubeletApproverFiles: readonly NodeFile[] = [
  { path: APPROVE_KUBELETS, mode: '755', text: SCRIPT },
  { path: UNIT_PATH, mode: '644', text: UNIT },
];
