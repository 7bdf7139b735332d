import { flagPairs } from '../../../facts/machine/flag-pairs.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import { contextOf, type Cluster, type NodeContext } from '../../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, controlPlaneComponents } from '../../../model/control-plane-components.ts';
import { NO_FEATURES, withAsked, type Features } from '../../../model/features.ts';
import { classifyField, type ConfigurationKind } from '../../../model/flag-table.ts';
import { constant } from '../../../model/scope.ts';
import { DraftBoard } from '../../../planners/board/draft-board.ts';
import { shownSetting } from '../../../planners/changes/component-changes.ts';
import { isFields, type Fields } from '../../../util/fields.ts';
import { kubeProxyConfiguration } from '../../../planners/documents/kubeadm-shared.ts';
import { differingFields } from '../../../planners/settings/differing-fields.ts';
import { wantedCommand } from '../../../planners/settings/static-pod-command.ts';
import { etcdVersionsOf, runningFlags, type FoundCluster, type FoundNode } from '../found-cluster.ts';
import { wantedKubelet } from '../wanted-kubelet.ts';
import { checkQuota } from './check-etcd-move.ts';
import { Notes } from './notes.ts';
import type { FoundConfiguration } from './read-cluster-settings.ts';
import { keptFlags } from './read-flags.ts';
import { comparedKubeProxy, runningKubeProxy } from './read-kube-proxy.ts';
import { comparedKubelet, runningKubelet } from './read-kubelets.ts';
import { alwaysPulls } from '../../../planners/machine/always-pulled.ts';

interface Compared {
  readonly cluster: Cluster;
  readonly snapshot: Snapshot;
  readonly found: FoundCluster;
  readonly held: FoundConfiguration;
}

/**
 * Proves that kubewright has understood the cluster: the settings that it makes from the completed file mean the same
 * as the running ones.
 */
export function compareSettings(compared: Compared, notes: Notes): void {
  const { cluster, snapshot, found } = compared;
  const { wide } = cluster;
  const defaults = withAsked(NO_FEATURES, wide.defaults);
  const board = new DraftBoard(snapshot);
  for (const node of found.nodes) {
    const [context] = cluster.nodes.filter(({ name }) => name === node.name).map((own) => contextOf(cluster, own));
    if (context === undefined) continue;
    if (node.role === 'control-plane') compareFlags(compared, { node, context, defaults }, notes);
    compareFields(
      'KubeletConfiguration',
      [runningKubelet(node), comparedKubelet(wantedKubelet({ board, wide, defaults }, context))],
      notes,
      node.name,
    );
    const variables = node.survey.processes.flatMap(({ name, environment = {} }) =>
      name === 'containerd' ? Object.keys(environment) : [],
    );
    if (wide.proxy === undefined && variables.some((name) => /^https?_proxy$/i.test(name)))
      notes.reject('adopt-setting', 'containerd uses an HTTP proxy', {
        node: node.name,
        fix: 'write it into the cluster file as spec.proxy',
      });
  }
  if (alwaysPulls(wide))
    notes.keeps(
      "AlwaysPullImages. Before anything restarts, each node proves that it can pull the images of kubewright's pods. So do later joins and upgrades",
    );
  const running = runningKubeProxy(found);
  if (running === undefined) return;
  const leaveAlone =
    isFields(running['conntrack']) && running['conntrack']['maxPerCore'] === 0 ? constant(true) : constant(false);
  compareFields(
    'KubeProxyConfiguration',
    [running, comparedKubeProxy(kubeProxyConfiguration(wide, { leaveAlone, why: '' }) as unknown as Fields)],
    notes,
  );
}

function compareFlags(
  compared: Compared,
  { node, context, defaults }: { readonly node: FoundNode; readonly context: NodeContext; readonly defaults: Features },
  notes: Notes,
): void {
  for (const component of controlPlaneComponents) {
    const program = CONTROL_PLANE_PROGRAMS[component];
    const wanted = flagPairs(
      wantedCommand(component, context, { found: [], defaults, etcdVersion: etcdVersionsOf(compared.found)[0] }),
    );
    const kept = keptFlags({ ...compared, notes: new Notes() }, node, component);
    const lost = kept.filter(
      ([name, value]) =>
        !wanted.some((flag) => flag[0] === name && flag[1] === value) &&
        !notes.hasRejected(`${program} runs with --${name}`, node.name),
    );
    for (const [name] of lost)
      notes.reject('adopt-setting', `${program} runs with --${name}, and would get another value`, { node: node.name });
    if (component === 'etcd' && node.etcd === 'joins') {
      checkQuota(compared.found, node, wanted, notes);
      continue;
    }
    const added = wanted.filter(([name]) =>
      [...runningFlags(node, program), ...kept].every((flag) => flag[0] !== name),
    );
    if (added.length > 0)
      notes.converts(`${program} gets ${added.map(([name, value]) => `--${name}=${value}`).join(' ')}`, node.name);
  }
}

function compareFields(
  kind: ConfigurationKind,
  [running, wanted]: readonly [Fields, Fields],
  notes: Notes,
  node?: string,
): void {
  for (const field of differingFields(running, wanted, () => false)) {
    const value = field === 'staticPodURLHeader' ? 'a value' : shownSetting(running[field]);
    const seen = `${kind} has ${value} for ${field}, and would get ${shownSetting(wanted[field])}`;
    const { listed, reason } = classifyField(kind, field);
    notes.reject('adopt-setting', seen, { ...(node !== undefined && { node }), ...(listed && { why: reason }) });
  }
}
