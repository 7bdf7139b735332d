import type { Release } from '../../catalogue/release.ts';
import { foundNetworkOf } from '../../facts/found-network.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import { contextOf, type Cluster } from '../../model/cluster.ts';
import type { Feature, Features } from '../../model/features.ts';
import { ADMIN_BINDING } from '../../parts/kubeadm-objects.ts';
import { partsOf } from '../../parts/parts-of.ts';
import { toHostId } from '../../plan/plan.ts';
import type { Damage, DamageInput } from '../../rules/damage/damage.ts';
import { examinedOf } from '../../rules/damage/find-damage.ts';
import type { ObjectDamage } from '../../rules/damage/wanted.ts';
import { AUDIT_POLICY, ENCRYPTION_CONFIG } from '../../shell/remote-paths.ts';
import type { Action } from '../../actions/action.ts';
import { DraftBoard } from '../board/draft-board.ts';
import { after, type DraftNeed } from '../board/step-handle.ts';
import { CONTROL_PLANES, means, type DeployPlan } from '../board/step-types.ts';
import { defaultsOfCluster } from '../changes/cluster-record.ts';
import { KUBELET_APPROVER_UNIT } from '../files/kubelet-approver.ts';
import { apiServerOf, type Planning } from '../planning/planning.ts';
import { whyFileDiffers } from './file-fits.ts';
import { planNodeRepairs, type Permits } from './plan-node-repairs.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { damageProbes } from '../../rules/damage/suspects.ts';
import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';

/** What the search for damage and its repair need of each node. */
export const repairProbes: readonly ProbeRequest[] = [
  ...damageProbes,
  { probe: 'file', path: AUDIT_POLICY, text: false },
  { probe: 'unit', unit: KUBELET_APPROVER_UNIT },
];

export interface RepairInput extends Pick<Planning, 'artifacts' | 'isContent'> {
  readonly cluster: Cluster;
  readonly desired: string;
  readonly snapshot: Snapshot;
  readonly release: Release;
  readonly seen: DamageInput;
  readonly damages: readonly Damage[];
  readonly permits: Permits & { readonly adminBinding: boolean };
}

export interface Repairs {
  readonly plan: DeployPlan;
  /** The damages for which it has steps. */
  readonly treated: readonly Damage[];
}

/**
 * Plans the repairs that come before the usual plan, which needs members that work and an API that answers.
 * They make only what is lost. The usual plan then corrects the settings. Pure.
 */
export function planRepairs(input: RepairInput): Repairs {
  const { cluster, snapshot, seen, damages, permits } = input;
  const planning = planningOf(input);
  const { board } = planning;
  const contexts = cluster.nodes.map((node) => contextOf(cluster, node));
  const fitsFile = (node: string): boolean => whyFileDiffers(cluster, snapshot, node) === undefined;
  const damaged = { contexts, patients: examinedOf(seen), seen, fitsFile, permits };
  const ofNodes = planNodeRepairs(planning, damages, damaged);
  const ofCluster = damages.filter(({ cure }) => {
    const through = contexts.find(({ node }) => cure.by === 'admin-binding' && node.name === cure.through);
    if (cure.by === 'objects') planObjects(board, cure.objects, seen, after(...ofNodes.lastSteps.values()));
    if (through !== undefined && permits.adminBinding)
      board.addMeans({
        id: 'cluster/admin-binding',
        title: 'give administrators their rights again',
        on: { hostId: toHostId(through.node.name) },
        needs: after(ofNodes.lastSteps.get(through.node.name)),
        actions: [
          means({ kind: 'admin-binding', binding: board.texts.add(json(ADMIN_BINDING)), server: apiServerOf(through) }),
        ],
      });
    return cure.by === 'objects' || (through !== undefined && permits.adminBinding);
  });
  return { plan: board.plan(input.desired), treated: [...ofNodes.treated, ...ofCluster] };
}

function planningOf({ cluster, snapshot, artifacts, release, isContent }: RepairInput): Planning {
  const { wide } = cluster;
  const board = new DraftBoard(snapshot);
  const defaults = snapshot.cluster.state === 'known' ? defaultsOfCluster(board) : defaultsOnNodes(cluster, snapshot);
  const parts = partsOf({ wide, defaults, found: foundNetworkOf(snapshot.cluster) });
  return { wide, board, artifacts, release, defaults, parts, isContent, ca: undefined, leftOut: new Map() };
}

/** Only the API has the record of the defaults. These are those without which a component would do harm or fail. */
function defaultsOnNodes({ nodes }: Cluster, snapshot: Snapshot): Features {
  const hosts = knownHosts(snapshot).flatMap(([hostId, host]) =>
    controlPlaneIds(nodes).includes(hostId) ? [host] : [],
  );
  const traces: readonly (readonly [Feature, boolean])[] = [
    ['encrypted-secrets', hosts.some(({ files }) => files[ENCRYPTION_CONFIG]?.type === 'file')],
    ['audit-log', hosts.some(({ files }) => files[AUDIT_POLICY]?.type === 'file')],
    ['signed-kubelet-certificates', hosts.some(({ units }) => units[KUBELET_APPROVER_UNIT]?.load === 'loaded')],
  ];
  return new Set(traces.flatMap(([feature, isSeen]) => (isSeen ? [feature] : [])));
}

const json = (value: unknown): string => `${JSON.stringify(value, undefined, 2)}\n`;

function planObjects(
  board: DraftBoard,
  objects: readonly ObjectDamage[],
  { workloads }: DamageInput,
  needs: readonly DraftNeed[],
): void {
  // A service takes effect at once, and a workload that changes replaces its pods itself.
  const isReadAtStart = ({ ref: { kind } }: ObjectDamage): boolean => /ConfigMap|ServiceAccount|^Cluster/.test(kind);
  const restarted = [...new Set(objects.filter(isReadAtStart).flatMap(({ workload }) => workload ?? []))];
  const woken = workloads.map(({ name }) => name).filter((name) => !restarted.includes(name));
  const hasPods = objects.some(({ workload }) => workload !== undefined);
  board.addMeans({
    id: 'cluster/repair',
    title: `put back ${objects.map(({ ref: { kind, name } }) => `${kind} ${name}`).join(', ')}`,
    on: { anyOf: CONTROL_PLANES },
    needs,
    actions: [
      ...objects.map((object) => means(repairOf(object, board))),
      ...(hasPods ? [means({ kind: 'pods-replaced', restarted, woken })] : []),
    ],
  });
}

function repairOf({ ref: object, document, fields }: ObjectDamage, { texts }: DraftBoard): Action {
  const about = { kind: 'object-repaired', object } as const;
  if (fields.length === 0) return { ...about, how: 'create', content: texts.add(json(document)) };
  if (fields.some(({ path }) => path[0] === 'roleRef'))
    return { ...about, how: 'replace', content: texts.add(json(document)) };
  // A ConfigMap without entries has no field into which a JSON patch could add one.
  if (object.kind === 'ConfigMap') return { ...about, how: 'merge', content: texts.add(json(document)) };
  const pointerOf = (path: readonly string[]): string =>
    path.map((key) => `/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
  const patch = fields.map(({ path, wanted }) => ({ op: 'add', path: pointerOf(path), value: wanted }));
  return { ...about, how: 'json', content: texts.add(json(patch)) };
}
