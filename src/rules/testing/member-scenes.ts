import { hostOfNode } from '../../facts/observed.ts';
import type { NextHop } from '../../facts/surroundings/next-hops.ts';
import { parseSurroundings } from '../../facts/surroundings/surroundings.ts';
import { paths, type Path, type Survey } from '../../facts/surroundings/survey.ts';
import { known } from '../../plan/fact.ts';
import { memberView, withConditions, type Judged, type MemberInput } from '../damage/broken-conditions.ts';
import type { Damage } from '../damage/damage.ts';
import { pathsFrom } from '../network/member-paths.ts';
import type { Symptom } from '../subjects.ts';
import { healthyClusterFacts, healthyInput } from './healthy-snapshot.ts';

const { nodes } = healthyInput.expected;
const OVERLAY = { 'cp-1': '10.244.0.0', 'cp-2': '10.244.1.0', 'cp-3': '10.244.2.0', 'w-1': '10.244.3.0' };
export const CILIUM = 'kube-system/DaemonSet/cilium';
export const POD = '10.244.3.5';
export const WELL = `user|0\nprepared|yes\nproxystart|900.5|100\nflanneldstart|900.5|100\nlink|eth0|1500\nlink|flannel.1|1450\nnameserver| 10.0.0.254
flannel|routes\nflannel|subnet\nproxy|read\nproxy|rules\ncontrollers|cpu cpuset memory pids
${Object.values(OVERLAY)
  .map((address) => `route|${address}/24 via ${address} dev flannel.1`)
  .join('\n')}\n`;

export interface Scene {
  /** Changes what w-1 prints. */
  readonly edit?: (text: string) => string;
  readonly fails?: (node: string, path: Path) => boolean;
  /** The nodes that count UDP packets with a wrong checksum. */
  readonly damaged?: readonly string[];
  /** What the kernel of each node answers about its routes. */
  readonly hops?: Readonly<Record<string, ReadonlyMap<string, NextHop>>>;
  /** More annotations of w-1. */
  readonly annotations?: Readonly<Record<string, string>>;
  readonly damages?: readonly Damage[];
  readonly symptoms?: readonly Symptom[];
  readonly upstream?: string;
  readonly parts?: object;
  /** The address of cni0 on w-1. */
  readonly bridge?: string;
  readonly isYoung?: boolean;
  /** More facts of w-1. */
  readonly host?: object;
  /** The cluster has Cilium instead of flannel, by default with vxlan and with all agents ready. */
  readonly cilium?: { readonly ready?: number; readonly tunnel?: object };
}

function factsOfCilium({ ready = 4, tunnel = { kind: 'vxlan', port: 8472 } }: NonNullable<Scene['cilium']>): object {
  const agent = { role: 'plugin', product: 'cilium' };
  const workload = { desired: 4, ready, isRolledOut: ready === 4, podNodes: [], agent };
  return { workloads: { ...healthyClusterFacts.workloads, [CILIUM]: workload }, plugin: { ciliumTunnels: [tunnel] } };
}

export function inputOf({
  edit = String,
  upstream = '/etc/resolv.conf',
  parts,
  bridge = '10.244.3.1',
  isYoung = false,
  host: more,
  annotations: published,
  cilium,
}: Scene): MemberInput {
  const link = cilium === undefined ? 'flannel.1' : 'cilium_host';
  const well = WELL.replaceAll('flannel.1', link);
  const hosts = nodes.map(({ name, address }) => {
    const host = hostOfNode(healthyInput.snapshot, name);
    const addresses = [
      { interface: 'eth0', address, prefixLength: 24 },
      { interface: link, address: OVERLAY[name as 'w-1'], prefixLength: 32 },
      ...(name === 'w-1' ? [{ interface: 'cni0', address: bridge, prefixLength: 24 }] : []),
    ];
    const facts = {
      ...(host.state === 'known' && host.value),
      ...parseSurroundings(`${name === 'w-1' ? edit(`${well}dnspod|${POD} 10.0.0.254\n`) : well}member|yes`),
      ...(name === 'w-1' && more),
      addresses,
      fileHealth: { flaws: {}, ownFlaws: {}, marks: ['installed'], isYoung },
    };
    return [name, known(facts)] as const;
  });
  const configMaps = { 'kube-system/coredns': { Corefile: `.:53 {\n    forward . ${upstream} {\n    }\n}\n` } };
  const flannel = { isRolledOut: true, ready: 4, podNodes: [] };
  const annotations = {
    'flannel.alpha.coreos.com/backend-data': '{"VNI":1,"VtepMAC":"6a:31:9c:52:e4:01"}',
    ...published,
  };
  const worker = { ...healthyClusterFacts.nodes['w-1'], annotations };
  const cache = { ...flannel, agent: { role: 'dns-cache', addresses: ['169.254.25.10'] } };
  const workloads = {
    ...healthyClusterFacts.workloads,
    'kube-system/DaemonSet/nodelocaldns': cache,
    'kube-flannel/DaemonSet/kube-flannel-ds': flannel,
  };
  const wide = {
    endpoint: healthyInput.expected.endpoint,
    network: { podCIDR: '10.244.0.0/16', serviceCIDR: '10.96.0.0/16' },
  };
  const snapshot = {
    hosts: Object.fromEntries(hosts),
    cluster: known({
      ...healthyClusterFacts,
      configMaps,
      workloads,
      nodes: { ...healthyClusterFacts.nodes, 'w-1': worker },
      ...(cilium && factsOfCilium(cilium)),
    }),
  };
  return {
    ...healthyInput,
    parts: { ...healthyInput.parts, ...parts },
    wide,
    snapshot,
    kubeletFlags: [],
  } as unknown as MemberInput;
}

export function judge(scene: Scene): Judged {
  const input = inputOf(scene);
  const view = memberView(input);
  const surveys = view.fresh.map((machine): [string, Survey] => {
    const tried = [...pathsFrom(machine, view, true), ...Object.values(OVERLAY).map(paths.heard)];
    if (scene.damaged?.includes(machine.node.name)) tried.push(paths.damagedUdp);
    const outcomes = new Map(
      tried.map((path) => [path, scene.fails?.(machine.node.name, path) ? 'no' : 'yes'] as const),
    );
    const nextHops = scene.hops?.[machine.node.name];
    return [machine.node.name, { outcomes, surroundings: machine.preflight, ...(nextHops && { nextHops }) }];
  });
  return withConditions(scene.damages ?? [], memberView(input, new Map(surveys)), scene.symptoms);
}

export const chain =
  (hook: string, policy: string, ...rules: string[]) =>
  (text: string): string =>
    `${text}chain|inet guard ${hook}|${hook}|${policy}\n${rules.map((rule) => `packet|inet guard ${hook}|${rule} # handle 2\n`).join('')}`;
export const swap =
  (old: string, now: string) =>
  (text: string): string =>
    text.replace(old, now);
export const USERS = { network: { name: 'none', owner: 'user' } };
export const withPort = (port: number, protocol: string, owner: string): object => ({
  ports: [...healthyInput.parts.ports, { port, protocol, owner, on: 'all', from: 'all' }],
});
export const NOTHING = { damages: [], notices: [] };
