import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { rootOf, testedRelease } from '../kubeadm/install-machine.ts';
import { read } from '../on-machine.ts';
import { PROBE_RESOURCES } from '../probe-pods.ts';
import { secondAddressOf } from '../second-address.ts';
import type { Machine } from '../test-lab.ts';
import { DNS_ADDRESS } from './kubespray-files.ts';

// NodeLocal DNSCache with the names, flags, zones and probes that Kubespray gives it.

/** A static build of `cmd/node-cache` of kubernetes/dns. */
export const NODE_CACHE = process.env['KUBEWRIGHT_TEST_NODE_CACHE'] ?? '';
export const CACHE_ADDRESS = '169.254.25.10';
const FOLDER = '/opt/dns-test';
export const CACHE_PROGRAM = `${FOLDER}/node-cache`;
/** Has the time of each successful lookup on this node, in seconds. */
export const LOOKUPS = `${FOLDER}/lookups`;
const [METRICS_PORT, HEALTH_PORT] = [9253, 9254];

function zone(name: string, ...own: readonly string[]): string {
  const lines = ['errors', 'reload', 'loop', `bind ${CACHE_ADDRESS}`, `prometheus :${METRICS_PORT}`, ...own];
  return `${name}:53 {\n${lines.map((line) => `    ${line}\n`).join('')}}\n`;
}

const TO_COREDNS = [`forward . ${DNS_ADDRESS} {`, '    force_tcp', '}'];
const SHORT_DENIALS = ['cache {', '    success 9984 30', '    denial 9984 5', '}'];
const COREFILE = [
  zone('cluster.local', ...SHORT_DENIALS, ...TO_COREDNS, `health ${CACHE_ADDRESS}:${HEALTH_PORT}`),
  ...['in-addr.arpa', 'ip6.arpa'].map((name) => zone(name, 'cache 30', ...TO_COREDNS)),
  zone('.', 'cache 30', 'forward . /etc/resolv.conf'),
].join('');

/** Not every host's kernel has dummy links. The cache takes any link with this name, and deletes it when it exits. */
const START_CACHE = `/bin/ip link add nodelocaldns type bridge; exec ${CACHE_PROGRAM} "$@"`;

/** A lookup that hangs does not delay the next one. */
const LOOK_UP = `look_up() {
  answer=\`/bin/busybox nslookup -type=a kubernetes.default.svc.cluster.local ${CACHE_ADDRESS}\`
  case $answer in *'Address: 10.233.0.1'*) echo "$EPOCHREALTIME" >> ${LOOKUPS} ;; esac
}
while :; do (look_up &); sleep 1; done`;

const OWN_MOUNT = { name: 'test', mountPath: FOLDER };
const OWN_VOLUME = { name: 'test', hostPath: { path: FOLDER } };

function daemonSet(metadata: object, app: string, pod: object): object {
  const labels = { 'k8s-app': app };
  const spec = { tolerations: [{ operator: 'Exists' }], terminationGracePeriodSeconds: 0, ...pod };
  return {
    ...{ apiVersion: 'apps/v1', kind: 'DaemonSet', metadata },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

function cachePod(image: string): object {
  const httpGet = { host: CACHE_ADDRESS, port: HEALTH_PORT, path: '/health' };
  const probe = { httpGet, timeoutSeconds: 5, failureThreshold: 10 };
  const container = {
    name: 'node-cache',
    image,
    command: ['/bin/sh', '-c', START_CACHE, 'node-cache'],
    args: ['-localip', CACHE_ADDRESS, '-conf', '/etc/coredns/Corefile', '-upstreamsvc', 'coredns'],
    ports: [
      { name: 'dns', containerPort: 53, protocol: 'UDP' },
      { name: 'dns-tcp', containerPort: 53, protocol: 'TCP' },
      { name: 'metrics', containerPort: METRICS_PORT, protocol: 'TCP' },
    ],
    resources: PROBE_RESOURCES,
    securityContext: { capabilities: { add: ['NET_ADMIN'] } },
    livenessProbe: probe,
    readinessProbe: probe,
    volumeMounts: [
      OWN_MOUNT,
      { name: 'config', mountPath: '/etc/coredns' },
      { name: 'lock', mountPath: '/run/xtables.lock' },
    ],
  };
  return {
    ...{ hostNetwork: true, dnsPolicy: 'Default', priorityClassName: 'system-node-critical' },
    serviceAccountName: 'nodelocaldns',
    containers: [container],
    volumes: [
      OWN_VOLUME,
      { name: 'config', configMap: { name: 'nodelocaldns' } },
      { name: 'lock', hostPath: { path: '/run/xtables.lock', type: 'FileOrCreate' } },
    ],
  };
}

/** The cache, and a client on each node. Every node has the image of agnhost, with a shell and iptables. */
export function cacheManifest(): object {
  const image = testedRelease().images.agnhost;
  const metadata = { name: 'nodelocaldns', namespace: 'kube-system' };
  const client = { name: 'lookups', image, command: ['/bin/sh', '-c', LOOK_UP], resources: PROBE_RESOURCES };
  const items = [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { Corefile: COREFILE } },
    daemonSet({ ...metadata, labels: { 'k8s-app': 'kube-dns' } }, 'node-local-dns', cachePod(image)),
    daemonSet({ name: 'lookups', namespace: 'default' }, 'lookups', {
      containers: [{ ...client, volumeMounts: [OWN_MOUNT] }],
      volumes: [OWN_VOLUME],
    }),
  ];
  return { apiVersion: 'v1', kind: 'List', items };
}

/** Only the name server of the site knows this name. */
export const OUTSIDE = { name: 'registry.test', address: '192.0.2.7' };

/**
 * Answers a question for the IPv4 address of `OUTSIDE`, and all others with NXDOMAIN (RFC 1035).
 * The cache asks CoreDNS over TCP, and CoreDNS retries a refused connection in a busy loop.
 */
const NAME_SERVER = String.raw`use IO::Socket::INET;
$udp = IO::Socket::INET->new(LocalAddr => $ARGV[0], Proto => "udp") or die $!;
$tcp = IO::Socket::INET->new(LocalAddr => $ARGV[0], Listen => 64, ReuseAddr => 1) or die $!;
$known = pack "(C/a)2 x n2", split(/\./, "${OUTSIDE.name}"), 1, 1;
sub reply {
  ($id, $question) = $query =~ /^(..).{10}([^\0]*\0.{4})/s or return "";
  $answer = $question eq $known ? pack("n3 N n/a", 0xc00c, 1, 1, 5, inet_aton("${OUTSIDE.address}")) : "";
  $header = pack "n5", $answer ? (0x8180, 1, 1) : (0x8183, 1, 0), 0, 0;
  "$id$header$question$answer";
}
if (fork) { send $udp, reply(), 0, $from while $from = $udp->recv($query, 512); exit 1 }
$SIG{CHLD} = "IGNORE";
while ($client = $tcp->accept) {
  if (fork) { close $client; next }
  syswrite $client, pack "n/a", reply() while read($client, $size, 2) && read $client, $query, unpack "n", $size;
  exit;
}`;

const afterBoot = (lines: string): string => `printf '\\n${lines}\\n' >> "$(ls /etc/systemd/network/10-*.network)"`;

/** With this route, queries stay on the machine while the cache's link is missing. */
export const keepOnMachine = (address: string): string => `ip route replace unreachable ${address}
${afterBoot(`[Route]\nDestination=${address}/32\nType=unreachable`)}`;

/** Gives all machines the cache's binary, and a name server at the second address of `server`, which is no node. */
export async function prepareSite(machines: readonly Machine[], server: Machine): Promise<void> {
  const address = secondAddressOf(server);
  const script = `set -e; mkdir -p ${FOLDER}; : > ${LOOKUPS}; echo nameserver ${address} > /etc/resolv.conf
${keepOnMachine(CACHE_ADDRESS)}`;
  await Promise.all(machines.map((machine) => read(machine, script)));
  await Promise.all(machines.map((machine) => copyFile(NODE_CACHE, join(rootOf(machine), CACHE_PROGRAM))));
  await read(
    server,
    `set -e; ip address replace ${address}/32 dev "$(ip -o address show to ${server.address} | awk '{ print $2 }')"
${afterBoot(`[Address]\nAddress=${address}/32`)}
cat > ${FOLDER}/names.pl <<'END'\n${NAME_SERVER}\nEND
cat > /etc/systemd/system/names.service <<'END'
[Service]\nExecStart=/usr/bin/perl ${FOLDER}/names.pl ${address}:53\nRestart=always\nRestartSec=3
[Install]\nWantedBy=multi-user.target\nEND
systemctl enable -q --now names`,
  );
}

/** Kubespray's last step: the cache comes before the machine's own name server. */
export const USE_CACHE = `own=$(cat /etc/resolv.conf); cat > /etc/resolv.conf <<END
# Ansible entries BEGIN
domain cluster.local
search default.svc.cluster.local svc.cluster.local
nameserver ${CACHE_ADDRESS}
$own
options ndots:2 timeout:2 attempts:2
# Ansible entries END
END`;
