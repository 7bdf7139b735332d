import { expect, it } from 'vitest';
import { tunnelsOf } from '../facts/found-network.ts';
import { parseMachineState } from '../facts/machine/machine-state.ts';
import { agentOf } from '../facts/probes/agent-of.ts';
import { ciliumTunnelsOf } from '../facts/probes/plugin-state.ts';
import type { PodSpecJson } from '../facts/probes/workload-json.ts';
import { ALL_FEATURES } from '../model/features.ts';
import { partsOfRule, rulesFor } from '../model/firewall-rules.ts';
import type { FoundNetwork } from '../model/network-agent.ts';
import { UFW_MARK } from '../shell/firewall-shell.ts';
import { calicoAgent, DNS_CACHE_AGENT } from './sim-agents.ts';
import { loadCluster } from '../spec/load-cluster.ts';
import { clusterText, controlPlane, loadOptions } from '../spec/testing/cluster-texts.ts';
import { listsOf, openingsOf } from '../parts/lists-of.ts';
import { partsOf } from '../parts/parts-of.ts';

const mounting = (path: string, readOnly = false): PodSpecJson => ({
  initContainers: [{ volumeMounts: [{ name: 'host', readOnly }] }],
  volumes: [{ name: 'host', hostPath: { path } }],
});

it.each<[string, PodSpecJson, string | undefined]>([
  ['an unknown plugin', mounting('/etc/cni/net.d/'), 'plugin'],
  ['a scanner', mounting('/etc/cni/net.d', true), undefined],
  ['a monitor', mounting('/'), undefined],
  ['a pod that needs the network itself', { ...mounting('/opt/cni/bin'), hostNetwork: false }, undefined],
  ['a cache with two addresses', { containers: [{ args: ['--localip=169.254.20.10,10.96.0.10'] }] }, 'dns-cache'],
])('judges %s by what it does on the node', (_what, pod, role) => {
  const template = { spec: { hostNetwork: true, containers: [{ name: 'any', image: 'any' }], ...pod } };
  expect(agentOf({ kind: 'DaemonSet', metadata: { name: 'any' }, spec: { template }, status: {} })?.role).toBe(role);
});

const { vxlanPort: _port, ...plain } = calicoAgent();
const calico = { ...plain, hasBgp: true, workload: 'net/DaemonSet/agent' } as const;
const cache = { ...DNS_CACHE_AGENT, workload: 'net/DaemonSet/cache' };

it('takes tunnels from the settings of the plugin, and never from a worker', () => {
  const noting = (name: string, isControlPlane: boolean) => ({
    isControlPlane,
    annotations: { [`projectcalico.org/${name}`]: 'x' },
  });
  const nodes = [noting('IPv4VXLANTunnelAddr', true), noting('WireguardPublicKey', false)];
  expect(tunnelsOf([calico], nodes, { felixPorts: { vxlan: 4790 } })).toEqual([{ kind: 'vxlan', port: 4790 }]);
  expect(ciliumTunnelsOf({ 'tunnel-protocol': 'geneve', 'tunnel-port': '0' })).toEqual([
    { kind: 'geneve', port: 6081 },
  ]);
  expect(ciliumTunnelsOf({ 'routing-mode': 'native', 'tunnel-protocol': 'vxlan' })).toEqual([]);
});

function needsOf(more: string, found?: FoundNetwork) {
  const spec = `network: { plugin: none }\nmachines: { firewall: open, nodeNetworks: [10.0.0.0/8] }\n${more}`;
  const result = loadCluster(clusterText({ spec, nodes: [controlPlane(1)] }), 'cluster.yaml', loadOptions);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  const { wide } = result.cluster;
  const parts = partsOf({ wide, defaults: ALL_FEATURES, found });
  const { ports } = listsOf(parts);
  const settings = wide.machines!.firewall!;
  const rules = rulesFor('worker', { ...wide, ports, openings: openingsOf(parts) }, settings, []);
  expect(rules.filter((rule) => partsOfRule(rule) === undefined)).toEqual([]);
  return [...ports.map(({ port, from }) => `preflight: ${port} from ${from}`), ...rules];
}

const added = (needs: readonly string[]): readonly string[] => needs.filter((need) => !needsOf('').includes(need));

it('opens the firewall for a found plugin and DNS cache, and checks only the ports that every node needs', () => {
  const tunnels = [{ kind: 'ipip' }, { kind: 'wireguard', port: 51_820 }] as const;
  expect(added(needsOf('', { agents: [calico, cache], tunnels }))).toEqual([
    ...[
      'preflight: 51820 from all',
      'preflight: 9253 from itself',
      '179/tcp from 10.0.0.0/8',
      '51820/udp from 10.0.0.0/8',
    ],
    ...['53/tcp from 10.244.0.0/16', '53/udp from 10.244.0.0/16', 'ipip from 10.0.0.0/8'],
  ]);
});

it('admits services as input with ipvs, and reads these rules back', () => {
  const rules = ['30000-32767/tcp from 10.0.0.0/8', 'all from 10.244.0.0/16 to 10.96.0.0/16'];
  expect(added(needsOf('kubeProxy: { mode: ipvs }'))).toEqual(expect.arrayContaining(rules));
  const { ufw, firewalld } = parseMachineState(`active|ufw
ufw|allow tcp 30000:32767 0.0.0.0/0 any 10.0.0.0/8 in ${UFW_MARK}
ufw|allow any any 10.96.0.0/16 any 10.244.0.0/16 in ${UFW_MARK}
active|firewalld
firewalld|rule family="ipv4" source address="10.0.0.0/8" port port="30000-32767" protocol="tcp" accept
firewalld|rule family="ipv4" source address="10.244.0.0/16" destination address="10.96.0.0/16" accept
firewalld|rule family="ipv4" source address="10.0.0.0/8" protocol value="4" accept`).firewalls;
  expect([ufw?.own, firewalld?.own]).toEqual([rules, [...rules, 'ipip from 10.0.0.0/8']]);
});
