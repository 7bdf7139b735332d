import { parse } from 'yaml';
import { isOrdinaryValue } from '../evidence/ordinary-words.ts';
import { complainOf, defineRule, judgeSeen, type Verdict } from '../rule.ts';
import type { ExpectedCluster } from './expected-cluster.ts';
import { addressesIn, hostNamesIn } from '../evidence/tokens.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';
import { ipv6AddressesIn } from '../../model/ipv6.ts';

/** ConfigMaps that configure every node. */
const SHARED = [
  'kube-system/kubeadm-config',
  'kube-system/kubelet-config',
  'kube-system/kube-proxy',
  'kube-public/cluster-info',
];

/** The name of a flag. Its value is judged separately. */
const FLAG_NAME = /extraArgs\.\d+\.name$/;

/** Certificates and signatures. Their base64 may contain any short word by chance. */
const ENCODED = /-data$|^jws-/;

interface Leaf {
  readonly path: string;
  readonly value: string;
}

function leavesOf(value: unknown, path: string): readonly Leaf[] {
  if (value === null || value === undefined || ENCODED.test(path.split('.').at(-1) ?? '') || FLAG_NAME.test(path))
    return [];
  if (typeof value === 'object')
    return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, path === '' ? key : `${path}.${key}`));
  return typeof value === 'string' ? [{ path, value }] : [];
}

/** The values of one entry of a ConfigMap. YAML gives each value with its path, any other text is one value. */
function valuesOf(key: string, text: string): readonly Leaf[] {
  if (ENCODED.test(key)) return [];
  try {
    return leavesOf(parse(text), '').map(({ path, value }) => ({ path: path === '' ? key : `${key}: ${path}`, value }));
  } catch {
    return [{ path: key, value: text }];
  }
}

function leaksIn({ path, value }: Leaf, { nodes, name: clusterName }: ExpectedCluster): readonly string[] {
  const addresses = new Set([...addressesIn(value), ...ipv6AddressesIn(value)]);
  const words = hostNamesIn(value);
  return nodes.flatMap(({ name, address, ipv6Address = '' }) => [
    ...[address, ipv6Address]
      .filter((own) => addresses.has(own))
      .map((own) => `${path} contains ${own}, the address of ${name}`),
    ...(words.has(name) && name !== clusterName && !isOrdinaryValue(name)
      ? [`${path} contains ${name}, a node's name`]
      : []),
  ]);
}

function judgeConfigMap(
  name: string,
  data: Readonly<Record<string, string>> | undefined,
  expected: ExpectedCluster,
): readonly Verdict[] {
  if (data === undefined)
    return complainOf([`ConfigMap ${name} is absent`], { title: 'a ConfigMap that joins need is missing' });
  const leaves = Object.entries(data).flatMap(([key, text]) => valuesOf(key, text));
  return complainOf(leaves.flatMap((leaf) => leaksIn(leaf, expected)).map((line) => `ConfigMap ${name}, ${line}`));
}

/** ConfigMaps for all nodes contain no value of a single node. */
export const sharedConfig: VerifyRule = defineRule({
  code: 'shared-config-leak',
  severity: 'error',
  title: 'a ConfigMap for all nodes contains a value of one node',
  why:
    'every node that joins or is upgraded uses that value as its own. ' +
    'It then advertises or uses the address or name of another node',
  fix: 'remove the value from the ConfigMap. Then check whether nodes that joined since have taken it over',
  judge: ({ snapshot, expected }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'shared ConfigMaps' }, ({ configMaps }) =>
      SHARED.filter((name) => name !== 'kube-system/kube-proxy' || expected.kubeProxyMode !== 'none').flatMap((name) =>
        judgeConfigMap(name, configMaps[name], expected),
      ),
    ),
});
