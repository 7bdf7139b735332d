import { AppError } from '../../errors/app-error.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import { flagsDropped, removedApisUsed } from '../../rules/control-plane/running-cluster.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { isOfPreflight } from './allow-registry.ts';
import { wordsOfConsent } from './consent-words.ts';
import type { Consent, Consents } from './consents.ts';
import { isOfMembership } from './removal-consents.ts';

const SHOWN = 10;

/** Throws `usage` if a warning is allowed for an unknown node. Other words may name a node that has left the file. */
export function checkConsents(cluster: Pick<Cluster, 'nodes'>, { allowed }: Consents): void {
  checkConsentedNodes(
    cluster,
    allowed.filter((consent) => isOfPreflight(consent) || consent.code === 'rebuild'),
  );
}

/** Warnings about what the next version removes. */
const OF_ONE_VERSION: readonly string[] = [removedApisUsed.code, flagsDropped.code];

/**
 * The consents that still count for the next version of an upgrade over several minor versions.
 * Nobody has seen its warnings yet, and nodes have left by then.
 */
export function consentsForNext({ allowed, ...rest }: Consents): Consents {
  return {
    ...rest,
    allowed: allowed.filter((consent) => !isOfMembership(consent) && !OF_ONE_VERSION.includes(consent.code)),
  };
}

/** Throws `usage` if `--dead` names a node that is still in the file. */
export function checkDead({ nodes }: Pick<Cluster, 'nodes'>, dead: readonly string[]): void {
  const kept = dead.find((name) => nodes.some((node) => node.name === name));
  if (kept === undefined) return;
  throw new AppError('usage', `--dead ${kept} names a node that is still in the cluster file`, {
    hint: `remove ${kept} from the file first, or use kubewright node remove --dead. To give its name to another machine, write that one into the file and run apply without --dead`,
  });
}

/** Throws `usage` if `node remove` names a node that neither the file nor the cluster has. */
export function checkUnlisted({ path, unlisted = [] }: LoadedCluster, { cluster }: Snapshot): void {
  const lacking = unlisted.find((name) => cluster.state !== 'known' || !Object.hasOwn(cluster.value.nodes, name));
  if (lacking === undefined) return;
  const ofCluster = cluster.state === 'known' ? 'neither has the cluster' : 'no cluster answers';
  throw new AppError('usage', `${path} has no node ${lacking}, and ${ofCluster}`, {
    hint: 'correct the command. kubewright status lists the nodes',
  });
}

/** Throws `usage` if `--until` does not name a worker of the file. */
export function checkUntil({ nodes }: Pick<Cluster, 'nodes'>, until: string | undefined): void {
  if (nodes.some(({ name, isHeld }) => name === until && isHeld))
    throw new AppError('usage', `--until ${until} names a worker on hold`, {
      hint: 'name another worker, or remove the hold',
    });
  if (until === undefined || nodes.some(({ name, role }) => name === until && role === 'worker')) return;
  const workers = nodes.filter(({ role }) => role === 'worker').map(({ name }) => name);
  const isControlPlane = nodes.some(({ name }) => name === until);
  throw new AppError(
    'usage',
    `--until ${until} ` +
      (isControlPlane
        ? 'names a control plane, and a rollout always changes all of them'
        : 'does not name a node of the cluster file'),
    {
      hint:
        workers.length === 0
          ? 'the file has no workers. Run the command without --until'
          : `name a worker: ${workers.slice(0, SHOWN).join(', ')}${workers.length > SHOWN ? ', ...' : ''}`,
    },
  );
}

/** Throws `usage` if `--allow` names a node that is not in the file. The user probably meant another one. */
export function checkConsentedNodes({ nodes }: Pick<Cluster, 'nodes'>, allowed: readonly Consent[]): void {
  const names: readonly string[] = nodes.map(({ name }) => name);
  const unexpected = allowed.find(({ node }) => node !== undefined && !names.includes(node));
  if (unexpected === undefined) return;
  const more = names.length > SHOWN ? ` and ${names.length - SHOWN} more` : '';
  throw new AppError('usage', `--allow ${wordsOfConsent(unexpected)} does not name a node of the cluster file`, {
    hint: `its nodes are ${names.slice(0, SHOWN).join(', ')}${more}`,
  });
}
