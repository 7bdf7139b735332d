import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { SlotId } from '../../plan/plan.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import type { Removal } from '../../planners/changes/departures.ts';
import { COMPANY_CA_SLOTS } from '../../planners/nodes/company-ca.ts';
import type { Harm } from '../consents/harms.ts';
import { raise } from '../consents/missing-consents.ts';
import type { SettleContext } from '../look/observe-settled.ts';
import { judgeWorkloads, type JudgedPlan } from '../workloads/judge-workloads.ts';
import { overwrittenFiles } from '../workloads/overwritten-files.ts';
import { droppedEdits, loweredVersion, refuseInvalidTokens, refuseRetiredCa } from './judge-files.ts';
import { refuseFullEtcd } from './refuse-full-etcd.ts';

export interface PlanSetting {
  /** Undefined for a command without a cluster file. */
  readonly cluster: Cluster | undefined;
  /** The facts that the plan was made from. */
  readonly snapshot: Snapshot;
  readonly removals?: readonly Removal[];
  readonly intends?: readonly Harm[] | undefined;
  /** The values of slots that no step provides. */
  readonly given?: ReadonlyMap<SlotId, Uint8Array> | undefined;
  /** The plan makes the cluster match its file. */
  readonly appliesFile?: true;
}

/** The certificate of the file's CA is known without its key, which an old checkout may lack. */
function knownSlots({ cluster, given }: PlanSetting): ReadonlyMap<SlotId, Uint8Array> {
  const chain = Buffer.from(cluster?.wide.companyCa?.chain ?? '');
  return new Map<SlotId, Uint8Array>([[COMPANY_CA_SLOTS.certificate.slot, chain], ...(given ?? [])]);
}

/**
 * The guards for the harm that a plan's effects would do, except the harm that it intends. For a plan that will run,
 * throws `refused` unless the user has allowed it.
 */
export async function judgeEffects(
  plan: DeployPlan,
  setting: PlanSetting,
  context: Pick<SettleContext, 'fleet' | 'signal' | 'purpose' | 'onProgress'>,
): Promise<JudgedPlan> {
  const { cluster, snapshot, intends = [], appliesFile = false } = setting;
  const guards = (harm: Harm): boolean => !intends.includes(harm);
  const files = overwrittenFiles(plan, snapshot.hosts, knownSlots(setting));
  if (guards('retired-ca')) refuseRetiredCa(files, snapshot);
  if (guards('invalid-tokens')) refuseInvalidTokens(files, snapshot);
  if (guards('full-etcd') && cluster) await refuseFullEtcd({ plan, cluster, snapshot, appliesFile }, context);
  const objections = [
    ...(guards('downgrade') ? loweredVersion(files) : []),
    ...(guards('dropped-edits') && cluster ? droppedEdits(files, cluster, snapshot) : []),
  ];
  for (const objection of objections) raise(objection, context);
  const judged = guards('pod-loss')
    ? await judgeWorkloads(plan, setting, context)
    : { plan, workloads: undefined, consents: [] };
  const ofFiles = context.purpose.kind === 'run' ? [] : objections.map(({ consent }) => consent);
  return { ...judged, consents: [...ofFiles, ...judged.consents] };
}
