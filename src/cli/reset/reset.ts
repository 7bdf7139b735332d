import { confirmingFlags, expectNamed } from '../../app/consents/named-consents.ts';
import { HostKeyPins } from '../../app/deploy/host-key-pins.ts';
import type { FileEdit } from '../../app/files/file-edit.ts';
import type { PlannedReset, ResetContext } from '../../app/reset/plan-cluster-reset.ts';
import { renderPlan } from '../../render/plan.ts';
import type { CliContext } from '../context.ts';
import { ownValuesOf } from '../deploy/with-deployment.ts';
import { consentWords } from '../flags/consent-flags.ts';
import { fileWords, type CommonFlags, type FileFlag } from '../flags/flags.ts';
import { sudoWords, type SudoFlags } from '../flags/login-flags.ts';
import type { NamedMachine } from '../flags/parse-placed.ts';
import { carryOut, previewFirst } from '../run/carry-out.ts';
import { invocationOf, isUnattended, type RunFlags } from '../run/invocation.ts';
import { settleContextOf, withFleet, type LoadedFleet } from '../run/with-fleet.ts';
import { progressOn } from '../terminal.ts';

export interface ResetFlags extends CommonFlags, FileFlag, SudoFlags, RunFlags {
  readonly node?: readonly NamedMachine[];
}

const GOAL = 'no machine has anything left of the cluster';

/** The cluster or the machines to reset, with the flags that name them. */
function targetOf(
  { node }: ResetFlags,
  cluster: string,
): Pick<ResetContext, 'only' | 'added'> & { readonly names: readonly string[]; readonly words: string } {
  if (node === undefined) return { names: [cluster], words: '' };
  const added = node.flatMap(({ name, address }) => (address === undefined ? [] : [name]));
  const names = node.map(({ name }) => name);
  return {
    names,
    only: names,
    added,
    words: node.map(({ name, address }) => ` --node ${name}${address === undefined ? '' : `=${address}`}`).join(''),
  };
}

/**
 * Machines that are not in the file. kubewright reads the file as if they were,
 * also if another machine has the name by now.
 */
function absentNodes({ node = [] }: ResetFlags): readonly FileEdit[] {
  return node.flatMap(({ name, address }) =>
    address === undefined ? [] : [{ edit: 'add', node: { name, address, role: 'worker' }, mayReplace: true }],
  );
}

export async function reset(this: CliContext, flags: ResetFlags): Promise<void> {
  const { allow = [], file } = flags;
  const invocation = await invocationOf(this, flags);
  if (invocation === undefined) return;
  const { purpose } = invocation;
  await withFleet(
    this,
    { file, sudo: flags, onlyLooks: false, edits: absentNodes(flags) },
    async ({ loaded, fleet }) => {
      const { names, words, ...which } = targetOf(flags, loaded.cluster.wide.name);
      const again = `kubewright reset${fileWords(file)}${words}${sudoWords(flags)}${consentWords(allow)}`;
      const named = {
        code: 'reset',
        names,
        deed: `the reset of ${which.only === undefined ? 'cluster ' : ''}${names.join(', ')}`,
        advice: 'name what to reset',
      };
      if (isUnattended(invocation)) expectNamed(named, allow, again);
      const plan = async (): Promise<PlannedReset> =>
        (await this.verbs.reset()).planClusterReset(loaded, {
          ...settleContextOf(this, fleet, purpose),
          allowed: allow,
          ...which,
        });
      await carryOut(this, invocation, {
        fleet,
        operation: { command: 'reset', plan, afterRun: (planned) => unpin(this, { loaded, fleet }, planned) },
        wording: {
          again,
          preview: () => (json, paint) => renderPlan(json, { paint, nothing: GOAL, ownValues: ownValuesOf(loaded) }),
          notes: ({ json }) =>
            purpose.kind === 'preview' && json.steps.length > 0
              ? [`to run this plan: ${again} ${confirmingFlags(named)}`]
              : [],
          unasked: () => ({ command: 'reset', hint: previewFirst(again, confirmingFlags(named)) }),
          closing: (planned) => ({ goal: GOAL, next: staysLines(planned) }),
        },
      });
    },
  );
}

/** Rented machines are often destroyed next, and new ones get their names and addresses. */
async function unpin(
  { verbs, terminal }: CliContext,
  { loaded, fleet }: Pick<LoadedFleet, 'loaded' | 'fleet'>,
  { cleared = [] }: PlannedReset,
): Promise<void> {
  if (loaded.cluster.pinnedKeys === undefined) return;
  const { writeLock } = await verbs.lock();
  await HostKeyPins.of(loaded, { fleet, writeLock, onProgress: progressOn(terminal) })?.afterReset(cleared);
}

/** Lists machines with the same description together. */
function staysLines({ stays }: PlannedReset): readonly string[] {
  const nodes = new Map<string, string[]>();
  for (const [node, words] of Object.entries(stays))
    nodes.set(words.join('\n'), [...(nodes.get(words.join('\n')) ?? []), node]);
  return [...nodes].flatMap(([words, names]) => [
    `stays on ${names.join(', ')}:`,
    ...words.split('\n').map((line) => `  ${line}`),
  ]);
}
