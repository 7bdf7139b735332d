import { textDigest, type FileAction } from '../../actions/kinds/file.ts';
import { isPendingOn, type Drift, type Edit, type PendingChange } from '../../facts/drift.ts';
import type { FileHistory } from '../../facts/file-history.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { knownHosts } from '../../facts/snapshot.ts';
import { apiServerFiles } from '../files/api-server.ts';
import type { Planning } from '../planning/planning.ts';
import type { DeployAnswer, DeployInput } from './plan-deploy.ts';

/** By node. It lacks those that did not answer. */
export type Histories = ReadonlyMap<string, FileHistory>;

interface ChangedFile {
  readonly node: string;
  readonly path: string;
  /** Digests. `found` is undefined if the path has no regular file. */
  readonly wanted: string;
  readonly found: string | undefined;
  /** Its service has started with the wanted text. */
  readonly wasInUse: boolean;
}

/** The files that services and API servers read, and that the plan would write. */
export function changedFiles(
  { snapshot }: DeployInput,
  { plan }: DeployAnswer,
  { wide, defaults }: Planning,
): readonly ChangedFile[] {
  const ofApiServers = new Set(apiServerFiles(wide, defaults).map(({ path }) => path));
  const hosts = new Map(knownHosts(snapshot));
  return plan.steps.flatMap(({ on, actions }) =>
    actions.flatMap(({ role, action }) => {
      if (!('hostId' in on) || role !== 'goal' || action.kind !== 'file') return [];
      const host = hosts.get(on.hostId);
      const change = host && changeOn(host, action, ofApiServers.has(action.path));
      return change === undefined ? [] : [{ ...change, node: on.hostId }];
    }),
  );
}

function changeOn(
  { files, units }: HostFacts,
  { path, content, mode, owner }: FileAction,
  isOfApiServer: boolean,
): Omit<ChangedFile, 'node'> | undefined {
  const [file, wanted] = [files[path], textDigest(content)];
  if (wanted === undefined || file === undefined) return undefined;
  const found = file.type === 'file' ? file.sha256 : undefined;
  const hasAccess = file.type === 'file' && file.mode === mode && file.owner === owner;
  // Earlier versions gave other modes to the files of services.
  if (found === wanted && (hasAccess || !isOfApiServer)) return undefined;
  const records = Object.values(units).flatMap(({ startedWith = '' }) => startedWith.split('\n'));
  if (!isOfApiServer && !records.some((line) => line.startsWith(`${path} `))) return undefined;
  return { path, wanted, found, wasInUse: records.includes(`${path} ${wanted}`) };
}

/**
 * A file is edited if the node once had the wanted text, and now has one that kubewright never wrote there.
 * Other nodes prove nothing, because a run may have left this one out.
 */
export function sortFiles(files: readonly ChangedFile[], histories: Histories, known: readonly PendingChange[]): Drift {
  const [edits, pending]: [Edit[], PendingChange[]] = [[], []];
  for (const { node, path, wanted, found, wasInUse } of files) {
    const wasWritten = (digest: string): boolean => histories.get(node)?.written.has(`${path} ${digest}`) === true;
    const isExplained = isPendingOn({ pending: known }, node);
    // kubewright itself deletes the file of a setting that the cluster file had dropped.
    const isForeign = found === undefined ? !isExplained : found === wanted || !wasWritten(found);
    const how = found === undefined ? 'is missing' : found === wanted ? 'has another mode or owner' : 'differs';
    if (wasInUse || (wasWritten(wanted) && isForeign)) edits.push({ node, line: `${path} ${how}` });
    else if (!isExplained) pending.push({ what: path, nodes: [node] });
  }
  return { edits, pending };
}

/**
 * `models`: the control planes whose kubelets have the wanted settings. A node that a run has left out has an older
 * file than all of them. A manual change would be newer, because that run would have undone it otherwise.
 */
export function hasMissedKubeletChange(node: string, models: readonly string[], histories: Histories): boolean {
  const own = histories.get(node)?.kubeletConfigTime;
  const times = models.flatMap((model) => histories.get(model)?.kubeletConfigTime ?? []);
  return own !== undefined && times.length > 0 && own < Math.min(...times);
}
