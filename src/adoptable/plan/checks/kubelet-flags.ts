import { BOOTSTRAP_KUBELET_CONF, KUBELET_CONF } from '../../../facts/kubernetes-paths.ts';
import { flagPairs } from '../../../facts/machine/flag-pairs.ts';
import { JUDGED_KUBELET_FIELDS } from '../../../model/flag-table-kubelet.ts';
import { flagName, isAdoptedKubeletFlag } from '../../../model/flag-table.ts';
import { kubeletFieldOf } from '../../../model/kubelet-flag-fields.ts';
import { leavesOf, type Fields } from '../../../util/fields.ts';
import { KUBELET_ENVIRONMENTS } from '../../facts/survey.ts';
import { runningFlags, type FoundNode } from '../found-cluster.ts';
import type { Notes } from './notes.ts';

/** Flags that kubewright's unit gives the same meaning. */
function isSameInUnit({ name, address }: FoundNode, flag: string, value: string): boolean {
  // The file gets the second address from the Node object.
  if (flag === 'node-ip') return value.split(',')[0] === address;
  if (flag === 'cloud-provider') return value === 'external' || value === '';
  const same = {
    kubeconfig: KUBELET_CONF,
    'bootstrap-kubeconfig': BOOTSTRAP_KUBELET_CONF,
    'hostname-override': name,
  };
  return (
    ['config', 'root-dir', 'v', 'container-runtime-endpoint'].includes(flag) ||
    Object.entries(same).some((entry) => entry[0] === flag && entry[1] === value)
  );
}

/** Flags that go, with the reason why the node works as before. */
const DROPPED: ReadonlyMap<string, string> = new Map([
  ['runtime-cgroups', "it adds only containerd's own figures to the statistics"],
  ['pod-infra-container-image', 'containerd names that image itself'],
  ['node-labels', 'the Node object has the labels'],
  ['register-with-taints', 'the Node object has the taints'],
]);

/** Fields of KubeletConfiguration whose name is not that of their flag. */
const FIELDS: ReadonlyMap<string, string> = new Map([
  ...JUDGED_KUBELET_FIELDS,
  ['anonymous-auth', 'authentication.anonymous.enabled'],
  ['authentication-token-webhook', 'authentication.webhook.enabled'],
  ['authorization-mode', 'authorization.mode'],
  ['client-ca-file', 'authentication.x509.clientCAFile'],
  ['pod-manifest-path', 'staticPodPath'],
  ['rotate-server-certificates', 'serverTLSBootstrap'],
]);

export const VOLUME_PLUGINS = '/usr/libexec/kubernetes/kubelet-plugins/volume/exec';

/** The values of a kubelet that has a configuration file, and neither the flag nor the field. */
const DEFAULTS: ReadonlyMap<string, string> = new Map([
  ['cert-dir', '/var/lib/kubelet/pki'],
  ['cgroups-per-qos', 'true'],
  ['enable-server', 'true'],
  ['healthz-bind-address', '127.0.0.1'],
  ['healthz-port', '10248'],
  ['max-pods', '110'],
  ['port', '10250'],
  ['register-node', 'true'],
  ['resolv-conf', '/etc/resolv.conf'],
  ['volume-plugin-dir', VOLUME_PLUGINS],
]);

/** Whether the configuration file, or else the default, has the value of the flag. */
function isSameWithout(flag: string, value: string, config: Fields): boolean {
  const field = (FIELDS.get(flag) ?? flag.replaceAll('-', '')).toLowerCase();
  const written = leavesOf(config).find(([path]) => path.join('.').toLowerCase() === field)?.[1];
  const without = written === undefined ? DEFAULTS.get(flag) : [written].flat().map(String).join(',');
  const plain = (text: string): string => text.replace(/(?<=^\/.*)\/$/, '');
  return without !== undefined && plain(without) === plain(value);
}

/** The words of `KUBELET_EXTRA_ARGS`, if this is a file that kubewright's unit reads too. */
export function extraWordsIn(path: string, text: string): readonly string[] {
  const value = KUBELET_ENVIRONMENTS.includes(path) ? /^KUBELET_EXTRA_ARGS=(.*)$/m.exec(text)?.[1] : undefined;
  return value?.replaceAll(/["']/g, '').match(/\S+/g) ?? [];
}

/** The values of each flag that kubewright's unit does not repeat. */
function otherFlags(node: FoundNode): readonly (readonly [flag: string, values: readonly string[]])[] {
  const args = node.survey.processes.find(({ name }) => name === 'kubelet')?.args ?? [];
  const byName = new Map<string, readonly string[]>();
  for (const [written, given] of runningFlags(node, 'kubelet')) {
    const [flag, value] = [flagName(written), given === '' && args.includes(`--${written}`) ? 'true' : given];
    if (!isSameInUnit(node, flag, value)) byName.set(flag, [...(byName.get(flag) ?? []), value]);
  }
  return [...byName];
}

/** The fields that flags override, and that the cluster file takes only as fields. */
export function fieldsOfFlags(node: FoundNode): Fields {
  const fields = otherFlags(node).map(([flag, values]) => kubeletFieldOf(flag, values));
  return Object.fromEntries(fields.filter((field) => field !== undefined));
}

/** Returns the flags for `kubelet.extraArgs` of the node. The notes get the fate of the others. */
export function keptKubeletFlags(node: FoundNode, config: Fields, notes: Notes): Fields {
  const words = [...node.survey.texts].flatMap(([path, text]) => extraWordsIn(path, text));
  const staying = new Set(flagPairs(words).map(([written]) => flagName(written)));
  const noteEnd = (flag: string, how: string): void => {
    if (!staying.has(flag)) notes.converts(`the kubelet loses --${flag}: ${how}`, node.name);
  };
  const kept = otherFlags(node).flatMap(([flag, values]) => {
    const [field] = kubeletFieldOf(flag, values) ?? [];
    const isSame = values.every((value) => isSameWithout(flag, value, config));
    const why = DROPPED.get(flag) ?? (isSame ? 'it has the same value without the flag' : undefined);
    if (why !== undefined) noteEnd(flag, why);
    else if (field !== undefined) noteEnd(flag, `the field ${field} gets its value`);
    else if (isAdoptedKubeletFlag(flag)) return [[flag, values.length === 1 ? values[0] : values] as const];
    else
      notes.reject('adopt-setting', `the kubelet runs with --${flag}`, {
        node: node.name,
        fix: 'use the field of its configuration file instead, or remove the flag',
      });
    return [];
  });
  for (const [flag, value] of kept)
    if (flag === 'image-credential-provider-config')
      notes.keeps('the credential provider for images. Machines that join later must have its files too', node.name);
    else if (String(value).startsWith('/') && !flag.startsWith('image-credential-provider-'))
      notes.keeps(`the path in --${flag} of the kubelet. Machines that join later must have it too`, node.name);
  return Object.fromEntries(kept);
}
