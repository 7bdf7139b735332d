import { SIGNING_CA } from '../../facts/ca-rotation.ts';
import type { ComponentArg, NodeContext } from '../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, type ControlPlaneComponent } from '../../model/control-plane-components.ts';
import { BEFORE_ETCD_36, EXISTING_CLUSTER, isEtcd35, isReadyForEtcd36 } from '../../model/etcd.ts';
import type { Features } from '../../model/features.ts';
import { rangesOf } from '../../model/dual-stack.ts';
import { flagsWithDefaults } from '../documents/default-flags.ts';
import { kubeadmFlags, type FlagSource } from './kubeadm-flags.ts';

/** While the CAs are replaced, the controller manager signs with a CA of its own. */
const OF_CA_ROTATION = `--cluster-signing-cert-file=${SIGNING_CA}`;

/** etcd reads these flags only when it starts without data. They list the members at the time when this one joined. */
const OF_JOINING = /^--initial-cluster(-state)?=/;

const sourceOf = ({ node, wide }: NodeContext): FlagSource => ({
  node: node.name,
  address: node.address.openFor(node.name),
  clusterName: wide.name,
  podCIDR: rangesOf(wide.network, 'podCIDR'),
  serviceCIDR: rangesOf(wide.network, 'serviceCIDR'),
  dnsDomain: wide.network.dnsDomain,
});

/**
 * The command that kubeadm would write for a component of this node.
 * Shared flags replace kubeadm's own ones, and flags of the node's patch come last.
 */
export function wantedCommand(
  component: ControlPlaneComponent,
  context: NodeContext,
  {
    found,
    defaults,
    etcdVersion,
  }: { readonly found: readonly string[]; readonly defaults: Features } & Pick<FlagSource, 'etcdVersion'>,
): readonly string[] {
  const { node } = context;
  const shared = flagsWithDefaults(component, context.wide, defaults);
  const given = new Set<string>(shared.map(({ name }) => name));
  // The API server accepts only one of the two, so kubeadm leaves its own out.
  if (given.has('authorization-config')) given.add('authorization-mode');
  const word = ({ name, value }: ComponentArg<string>): string => `--${name}=${value}`;
  const own = kubeadmFlags(component, { ...sourceOf(context), etcdVersion }).filter(({ name }) => !given.has(name));
  const isKept = (name: string): boolean => OF_CA_ROTATION.startsWith(`--${name}=`) && found.includes(OF_CA_ROTATION);
  const joined = component === 'etcd' ? found.filter((each) => OF_JOINING.test(each)) : [];
  return [
    CONTROL_PLANE_PROGRAMS[component],
    ...own.map((flag) => (isKept(flag.name) ? OF_CA_ROTATION : word(flag))),
    ...joined,
    ...shared.map(word),
    ...node.args.openFor(node.name)[component].map(word),
    // An upgrade that was interrupted has added them.
    ...(isEtcd35(etcdVersion) && isReadyForEtcd36(found) ? BEFORE_ETCD_36 : []),
  ];
}

/** The command of a member that starts no cluster of its own. One that has the flag stays as it is. */
export function withExistingCluster(command: readonly string[]): readonly string[] {
  const isState = (word: string): boolean => word.startsWith('--initial-cluster-state=');
  if (command.findLast(isState) === EXISTING_CLUSTER) return command;
  return [...command.filter((word) => !isState(word)), EXISTING_CLUSTER];
}

/** Whether two commands mean the same. Only the order of flags with the same name counts. */
export function isSameCommand(a: readonly string[], b: readonly string[]): boolean {
  const byName = (words: readonly string[]): string =>
    JSON.stringify(
      words
        .map((word) => [word.split('=')[0] ?? '', word] as const)
        .toSorted(([x], [y]) => (x < y ? -1 : x > y ? 1 : 0)),
    );
  return byName(a) === byName(b);
}

/** Sorts the wanted words as in the existing command, so that the diff is small. New words come last. */
export function inFoundOrder(found: readonly string[], wanted: readonly string[]): readonly string[] {
  const left = [...wanted];
  const take = (index: number): readonly string[] => (index < 0 ? [] : left.splice(index, 1));
  const nameOf = (word: string | undefined): string | undefined => word?.split('=')[0];
  const isKept = (word: string): boolean => wanted.includes(word);
  const placed = found.flatMap((word) =>
    take(
      left.findIndex(
        (other) => other === word || (!isKept(word) && !found.includes(other) && nameOf(other) === nameOf(word)),
      ),
    ),
  );
  // The order of flags with the same name has a meaning.
  const unplaced = [...wanted];
  const nextOf = (word: string): readonly string[] =>
    unplaced.splice(
      unplaced.findIndex((other) => nameOf(other) === nameOf(word)),
      1,
    );
  return [...placed, ...left].flatMap(nextOf);
}
