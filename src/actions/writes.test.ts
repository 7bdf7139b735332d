import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { OUT_OF_SERVICE } from '../facts/cluster-facts.ts';
import { nodePatch } from '../facts/writes/api-write.ts';
import { below } from '../model/api-object.ts';
import { kubectl } from '../shell/kubectl.ts';
import type { Action } from './action.ts';
import { editExamples } from './edits/testing/edit-examples.ts';
import { edited } from './writes/script-writes.ts';
import type { MeansKind } from './kind.ts';
import { actionKinds, kindOf } from './kinds.ts';
import { predictedNode } from './predict.ts';
import { registry } from './registry.ts';
import { actionExamples } from './testing/action-examples.ts';
import { anyAction } from './testing/any-action.ts';
import { writeExamples } from './writes/testing/write-examples.ts';
import type { Effects, WriteContext } from './effects.ts';

const VERBS =
  'create|apply|patch|replace|delete|label|annotate|taint|cordon|uncordon|drain|set|scale|edit|expose|run|certificate|auth reconcile|rollout (?:restart|undo)';
/** A command ends at the next one, and at a pipe. */
const REST = String.raw`[^\n|;]*`;
const WRITING = [
  new RegExp(
    String.raw`\bkubectl --(?:kubeconfig|server) ${REST}?(?<!--server) (?:${VERBS}|"\$(?:verb|1)")(?= |$)${REST}`,
    'gm',
  ),
  /\bkubeadm (?:init --|join |token (?:create|delete)|upgrade apply|\S+ (?:node )?phase (?:addon|upload|mark|bootstrap))[^\n|;]*/g,
  /\bhelm (?:upgrade|install|uninstall|rollback) [^\n|;]*/g,
  /\b(?:api|curl) [^\n|;]*?(?:-X|--request|-d|--data\S*|-T) [^|;]*?https:\/\/kubernetes[^\n|;]*/g,
];
const CHANGES_NOTHING = /--dry-run|dryRun=All|--local|config set-context|--print-manifest/;

/** Replaces the calls of a function that only shortens kubectl. */
function spelledOut(shell: string): string {
  const [, name, line] = /^(\w+)\(\) \{ (kubectl --kubeconfig .*) "\$@"; \}$/m.exec(shell) ?? [];
  return name === undefined ? shell : shell.replaceAll(new RegExp(`(?<=^| )${name}(?= )`, 'gm'), () => line!);
}

const writingCommands = (shell: string): readonly string[] =>
  WRITING.flatMap((pattern) => spelledOut(shell).match(pattern) ?? []).filter(
    (command) => !CHANGES_NOTHING.test(command),
  );

const OBJECT = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace: 'b' } });
const context: WriteContext = {
  texts: new Proxy({}, { get: () => OBJECT }),
  nodes: {
    'w-1': {
      ...predictedNode('w-1', { isControlPlane: false }),
      taints: [{ key: OUT_OF_SERVICE, value: '', effect: 'NoExecute' }],
    },
  },
};

const effectsOf = <A>({ effects }: MeansKind<A>): Effects<A> => (effects === 'none' ? {} : effects);
const declaring = (...fields: readonly (keyof Effects<Action>)[]): typeof actionKinds =>
  actionKinds.filter((name) => fields.some((field) => field in effectsOf(registry[name] as MeansKind<Action>)));

const senderOf = (command: string): string | undefined =>
  command.startsWith('kubeadm ')
    ? 'kubeadm'
    : /^kubectl --kubeconfig \S+ --cache-dir \S+ (drain|auth reconcile) /.exec(command)?.[1]?.replace(/^/, 'kubectl ');

/** The writes that only the script has, and those that only the declaration has. */
function differences<A>(kind: MeansKind<A>, action: A): readonly string[] {
  const { writes, untriedWrites } = effectsOf(kind);
  if (untriedWrites !== undefined && writes === undefined) return [];
  const { shell, undo = '' } = kind.script(action);
  const [script, declared] = [`${shell}\n${undo}`, writes?.(action) ?? []];
  const commands = declared.map(({ command }) => command).toSorted((a, b) => b.length - a.length);
  const rest = writingCommands(commands.filter(Boolean).reduce((text, own) => text.replaceAll(own, ':'), script));
  const senders = declared.flatMap(({ sender }) => sender ?? []);
  return [
    ...rest.filter((command) => !senders.some((sender) => sender === senderOf(command))),
    ...commands.filter((command) => !script.includes(command)).map((command) => `unsent: ${command}`),
    ...senders.filter((sender) => sender !== 'controllers' && !script.includes(` ${sender.replace('kubectl ', '')} `)),
  ];
}

it.each(actionKinds)('%s declares exactly the writes of its script', async (name) => {
  const kind = registry[name] as MeansKind<Action>;
  const examples = [...actionExamples, ...editExamples, ...writeExamples].filter((action) => action.kind === name);
  const actions = [...examples, ...(await fc.sample(anyAction(name), { numRuns: 20, seed: 1 }))];
  expect(actions.flatMap((action) => differences(kind, action))).toEqual([]);
});

it.each(declaring('writes', 'untriedWrites'))('%s fails this test without its declaration', async (name) => {
  const kind: MeansKind<Action> = { ...(registry[name] as MeansKind<Action>), effects: 'none' };
  const actions = [...actionExamples, ...(await fc.sample(anyAction(name), { numRuns: 5, seed: 1 }))];
  expect(actions.flatMap((action) => (action.kind === name ? differences(kind, action) : []))).not.toEqual([]);
});

it('fails for a kind that declares only one of its objects', () => {
  const kind = registry['config-map-entry'];
  const action = actionExamples.find((each) => each.kind === 'config-map-entry')!;
  const onlyCopy: typeof kind = { ...kind, effects: { writes: (given) => effectsOf(kind).writes!(given).slice(0, 1) } };
  expect(differences(onlyCopy, action)).toContainEqual(expect.stringContaining(' patch configmap '));
});

describe('a new kind that writes with kubectl by hand', () => {
  const command = kubectl('label', 'node', 'w-1', '--overwrite', 'rack=a');
  const byHand = { words: () => '', details: () => ({}), script: () => ({ shell: command }) };

  it('fails, also if it declares a similar write of the same object', () => {
    const similar = edited([{ edit: 'labels', node: 'w-1', labels: { rack: 'b' } }]);
    const kind: MeansKind<unknown> = { ...byHand, effects: { writes: () => [similar] } };
    expect(differences(kind, {})).toEqual([command, `unsent: ${similar.command}`]);
  });

  it('does not compile with a dry run of its own', () => {
    const own = { command, dryRuns: () => [nodePatch('w-1')] };
    // @ts-expect-error -- the check of types fails if this line compiles.
    const kind: MeansKind<unknown> = { ...byHand, effects: { writes: () => [own] } };
    // So only the compiler can reject it.
    expect(differences(kind, {})).toEqual([]);
  });
});

it.each(declaring('writes'))('the dry run of %s has its taints', (name) => {
  const kind = registry[name] as MeansKind<Action>;
  for (const action of [...actionExamples, ...editExamples].filter((each) => each.kind === name)) {
    const isTried = kindOf(action)
      .writes(context)
      .some(({ body }) => below(body, 'spec', 'taints') !== undefined);
    expect(isTried || !kind.script(action).shell.includes(' taint node ')).toBe(true);
  }
});
