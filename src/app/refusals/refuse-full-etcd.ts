import { AppError } from '../../errors/app-error.ts';
import { plainLine } from '../../facts/diagnosis/plain-line.ts';
import { parseSecretsSize, secretsSizeScript } from '../../facts/encryption/secrets-size.ts';
import type { Question } from '../../facts/question.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import { QUOTA_FLAG, quotaOf } from '../../planners/deploy/phases/clear-etcd.ts';
import type { OnProgress } from '../../util/progress.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { unseenFact } from '../look/unseen-fact.ts';
import { kindOf } from '../../actions/kinds.ts';

const ADVISED_GIBIBYTES = 8;

const sizeQuestion = (key: string): Question<number | undefined> => ({
  id: 'secrets-size',
  script: secretsSizeScript(key),
  parse: parseSecretsSize,
  timeoutMs: 600_000,
});

const mebibytes = (bytes: number): string => `${Math.ceil(bytes / 1024 ** 2)} MiB`;

interface Rewrite {
  readonly plan: DeployPlan;
  readonly cluster: Cluster;
  readonly snapshot: Snapshot;
  /** The members get the quota of the cluster file before the Secrets are written. */
  readonly appliesFile: boolean;
}

interface Asking {
  readonly fleet: Fleet;
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
}

/**
 * Throws `refused` if the plan writes all Secrets again, and etcd has no room for them. It keeps the old revisions
 * until the API server compacts them, after 5 to 10 minutes. At its quota, it accepts no more changes.
 */
export async function refuseFullEtcd(rewrite: Rewrite, { fleet, signal, onProgress }: Asking): Promise<void> {
  const { plan, snapshot } = rewrite;
  const actions = plan.steps.flatMap((step) => step.actions.map(({ action }) => action));
  const [key] = actions.flatMap((action) => kindOf(action).rewritesSecrets() ?? []);
  if (key === undefined || snapshot.cluster.state !== 'known') return;
  const unchecked = (why: string): void =>
    onProgress(`kubewright could not check whether etcd has room to encrypt all Secrets: ${plainLine(why)}`, 'notice');

  const [fullest] = databasesOf(rewrite).toSorted((a, b) => a.roomBytes - b.roomBytes);
  if (fullest === undefined) return unchecked('no member reports the size of its database');
  const { name, usedBytes, quotaBytes, roomBytes } = fullest;
  // The Secrets are a part of the database.
  if (usedBytes <= roomBytes) return;

  onProgress('measuring the Secrets in etcd');
  const host = fleet.get(snapshot.cluster.value.via);
  const secretsBytes =
    host && (await askNode(host, sizeQuestion(key), signal).catch((error: unknown) => unseenFact(error, signal)));
  if (typeof secretsBytes !== 'number')
    return unchecked(
      secretsBytes !== undefined && secretsBytes.state !== 'known' ? secretsBytes.why : 'etcd gave no answer',
    );
  if (secretsBytes <= Math.max(0, roomBytes)) return;

  const gibibytes = Math.ceil((usedBytes + secretsBytes) / 1024 ** 3 + 0.5);
  const size = `${gibibytes} GiB${gibibytes > ADVISED_GIBIBYTES ? `, more than the ${ADVISED_GIBIBYTES} GiB that etcd recommends` : ''}`;
  throw new AppError('refused', 'etcd would reach its quota while it encrypts the Secrets', {
    changed: 'nothing',
    details: [
      `member ${plainLine(name)} uses ${mebibytes(usedBytes)} of at most ${mebibytes(quotaBytes)}`,
      `the Secrets need ${mebibytes(secretsBytes)} more, because etcd keeps their old revisions for up to 10 minutes`,
    ],
    hint: `set spec.controlPlane.etcd.extraArgs.${QUOTA_FLAG} to "${gibibytes * 1024 ** 3}" (${size}), and run kubewright apply. Or delete Secrets that nobody needs, such as old Helm revisions, and wait 10 minutes`,
  });
}

/** etcd uses free pages before its file grows. Before 3.6, it does not report its quota. */
function databasesOf({ cluster: { nodes, wide }, snapshot: { cluster }, appliesFile }: Rewrite) {
  const members = cluster.state === 'known' ? cluster.value.etcdMembers : undefined;
  return (members?.state === 'known' ? members.value : []).flatMap(({ name, database }) => {
    const node = nodes.find((each) => each.name === name);
    if (database === undefined || node === undefined) return [];
    const ofFile = quotaOf({ node, wide });
    const quotaBytes = appliesFile ? Math.max(ofFile, database.quotaBytes ?? 0) : (database.quotaBytes ?? ofFile);
    return [{ name, usedBytes: database.usedBytes, quotaBytes, roomBytes: quotaBytes - database.usedBytes }];
  });
}
