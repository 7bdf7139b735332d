import { API_SERVER_PORT, type NodeContext, type Role } from '../../model/cluster.ts';
import { membership, type Membership } from '../../model/membership.ts';
import { API_PROXY_SOCKET, CONFIG_DIR, RECORD_INPUTS } from '../../shell/remote-paths.ts';
import { parseReported, type Reported } from '../../model/reported.ts';
import type { NodeFile } from '../documents/patches.ts';
import type { EndpointHost } from './system.ts';

export const API_PROXY_UNIT = 'kubewright-api-proxy.service';
export const API_PROXY_CONFIG = `${CONFIG_DIR}/api-proxy.cfg`;
export const API_PROXY_CA = `${CONFIG_DIR}/ca.crt`;
const UNIT_PATH = `/etc/systemd/system/${API_PROXY_UNIT}`;
export const API_PROXY_INPUTS = [API_PROXY_CONFIG, API_PROXY_CA, UNIT_PATH];

/**
 * Control planes check the API servers every second. Workers may be thousands, so each checks every 5 s and also
 * watches its live connections. An API server that is only busy fails one or two checks.
 * It keeps its clients then, because moving them would give the others more work.
 */
const CHECKS = {
  'control-plane': 'inter 1s fastinter 1s downinter 500ms fall 3 rise 1',
  worker: 'inter 5s fastinter 1s downinter 1s fall 3 rise 1 observe layer4 error-limit 3 on-error mark-down',
} as const;

/** The API proxy of one node: the endpoint that it serves there, and the control planes behind it. */
export interface ApiProxy {
  readonly role: Role;
  readonly endpoint: { readonly host: EndpointHost; readonly port: number; readonly workerPort?: number };
  readonly upstreams: Membership<ApiUpstream>;
  /**
   * HAProxy is 2.4 or newer, as in every distribution that `apply` accepts.
   * Machines that `audit --fix` repairs may have older ones.
   */
  readonly knowsConditions?: true;
}

/** One control plane. These values are written into the proxy's configuration on every node. */
export interface ApiUpstream {
  readonly name: Reported<'host'>;
  readonly address: Reported<'address'>;
  readonly port: number;
}

/** Returns undefined if the name or the address is invalid. */
export function apiUpstream({
  name,
  address,
  port,
}: {
  readonly name: string;
  readonly address: string;
  readonly port: number;
}): ApiUpstream | undefined {
  const [host, own] = [parseReported('host', name), parseReported('address', address)];
  return host === undefined || own === undefined ? undefined : { name: host, address: own, port };
}

/** The API proxy of a node in a cluster file. */
export function apiProxyOf({ node, wide, controlPlanes }: NodeContext): ApiProxy {
  const upstreams = controlPlanes.members.flatMap(
    ({ name, address }) => apiUpstream({ name, address, port: API_SERVER_PORT }) ?? [],
  );
  return {
    role: node.role,
    endpoint: wide.endpoint,
    upstreams: membership(upstreams, ({ name }) => name),
    knowsConditions: true,
  };
}

/**
 * With these options, the kernel drops connections to a control plane that is off before enough checks have failed.
 * They also work after a reload. The old process then checks nobody any more, and keeps its connections for
 * `hard-stop-after`. Keepalives end idle connections, and `tcp-ut` ends those on which something was sent.
 * HAProxy accepts `tcp-ut` only on the line of a server, not as a default.
 * There is no `on-marked-down shutdown-sessions`. It also ends connections that are still being opened. These would
 * otherwise go to another control plane, and in HAProxy 3.0 they hang.
 * An API server that stops on purpose fails its checks first, and still answers open requests.
 */
const KEEPALIVE = ['  option srvtcpka', '  srvtcpka-idle 5s', '  srvtcpka-intvl 2s', '  srvtcpka-cnt 3'];
const UNACKNOWLEDGED = 'tcp-ut 5s';

/**
 * Since 2.6, HAProxy loads all CAs of the system for an HTTP client that is not used here.
 * That takes most of the time of a start or a reload.
 */
const NO_SYSTEM_CAS = ['.if version_atleast(2.6)', `  httpclient.ssl.ca-file ${API_PROXY_CA}`, '.endif'];

/**
 * Checks only for a certificate of this cluster, not for health.
 * These checks are rarer, because they count only while no API server is ready.
 */
const CERTIFIED_CHECKS = 'inter 15s fastinter 1s downinter 2s fall 2 rise 1';

/**
 * HAProxy listens on this node's loopback. It forwards to every control plane that answers /readyz with a certificate
 * of this cluster. If none does, it forwards to all that show such a certificate. So a wrong check cannot cut a cluster
 * off, and no other server gets a connection. As soon as a control plane is ready, HAProxy closes these connections,
 * and clients connect to it.
 */
function config({ role, endpoint: { host, port, workerPort }, upstreams, knowsConditions }: ApiProxy): string {
  // Node names have no colon, so a suffix with one keeps all names unique.
  const servers = (suffix: string, options: (name: string) => string): readonly string[] =>
    upstreams.members.map(
      (upstream) => `  server ${upstream.name}${suffix} ${upstream.address}:${upstream.port}${options(upstream.name)}`,
    );
  const certificate = `check check-ssl check-sni ${host} verify required ca-file ${API_PROXY_CA} verifyhost ${host}`;
  return [
    '# Written by kubewright: upstreams are all control planes of the cluster.',
    'global',
    '  user haproxy',
    '  group haproxy',
    '  maxconn 4096',
    '  hard-stop-after 5m',
    `  stats socket ${API_PROXY_SOCKET} mode 600 level user`,
    ...(knowsConditions === true ? NO_SYSTEM_CAS : []),
    'defaults',
    '  mode tcp',
    '  timeout connect 1s',
    '  timeout client 4h',
    '  timeout server 4h',
    '  timeout check 5s',
    '  option clitcpka',
    ...KEEPALIVE,
    '  retries 3',
    '  option redispatch 1',
    'frontend api',
    `  bind 127.0.0.1:${port}`,
    ...(role === 'worker' && workerPort !== undefined ? [`  bind 127.0.0.1:${workerPort}`] : []),
    '  default_backend checked',
    'backend checked',
    '  balance leastconn',
    '  option httpchk GET /readyz',
    '  http-check expect status 200',
    '  option allbackups',
    ...servers('', () => ` ${UNACKNOWLEDGED} ${CHECKS[role]} ${certificate} on-marked-up shutdown-backup-sessions`),
    '  # Used while none of them is ready.',
    ...servers(':backup', (name) => ` ${UNACKNOWLEDGED} backup track certified/${name}`),
    '# Gets no connections: tells who has a certificate of this cluster.',
    'backend certified',
    `  default-server ${CERTIFIED_CHECKS} ${certificate}`,
    ...servers('', () => ''),
    '',
  ].join('\n');
}

const UNIT = `# Written by kubewright.
[Unit]
Description=Passes the cluster's API endpoint on to the control planes
After=network.target
StartLimitIntervalSec=0

[Service]
Type=notify
ExecStartPre=-${RECORD_INPUTS} ${API_PROXY_UNIT} ${API_PROXY_INPUTS.join(' ')}
ExecStart=/usr/sbin/haproxy -Ws -f ${API_PROXY_CONFIG}
ExecReload=/usr/sbin/haproxy -c -q -f ${API_PROXY_CONFIG}
ExecReload=-${RECORD_INPUTS} ${API_PROXY_UNIT} ${API_PROXY_INPUTS.join(' ')}
ExecReload=/bin/kill -USR2 $MAINPID
KillMode=mixed
Restart=always
RestartSec=1
SuccessExitStatus=143

[Install]
WantedBy=multi-user.target
`;

export function apiProxyFiles(proxy: ApiProxy): readonly NodeFile[] {
  return [
    { path: API_PROXY_CONFIG, mode: '644', text: config(proxy) },
    { path: UNIT_PATH, mode: '644', text: UNIT },
  ];
}
