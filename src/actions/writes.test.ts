import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { resourceOfKind, type ApiWrite } from '../facts/writes/api-write.ts';
import { below } from '../model/api-object.ts';
import type { Action } from './action.ts';
import { editExamples } from './edits/testing/edit-examples.ts';
import type { MeansKind } from './kind.ts';
import { actionKinds } from './kinds.ts';
import { predictedNode } from './predict.ts';
import { registry } from './registry.ts';
import { actionExamples } from './testing/action-examples.ts';
import { anyAction } from './testing/any-action.ts';
import type { Effects, WriteContext } from './effects.ts';

const VERBS =
  'create|apply|patch|replace|delete|label|annotate|taint|cordon|uncordon|drain|set|scale|edit|expose|run|certificate|rollout (?:restart|undo)';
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
const RESOURCE = /(?<= )(node|configmap|secret|pod|deployment|daemonset|service|rolebinding|namespace)s?(?=[ /])/;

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
  nodes: { 'w-1': predictedNode('w-1', { isControlPlane: false }) },
};

const effectsOf = <A>({ effects }: MeansKind<A>): Effects<A> => (effects === 'none' ? {} : effects);
const declaring = (...fields: readonly (keyof Effects<Action>)[]): typeof actionKinds =>
  actionKinds.filter((name) => fields.some((field) => field in effectsOf(registry[name] as MeansKind<Action>)));

/** The commands of the action's script that write what its kind does not declare. */
function undeclared<A>(kind: MeansKind<A>, action: A): readonly string[] {
  if (effectsOf(kind).untriedWrites !== undefined) return [];
  const { shell, undo = '' } = kind.script(action);
  const declared: readonly ApiWrite[] = effectsOf(kind).writes?.(action, context) ?? [];
  return writingCommands(`${shell}\n${undo}`).filter((command) => {
    const resource = command.startsWith('kubectl') ? RESOURCE.exec(command)?.[1] : undefined;
    return !declared.some(({ object }) => resource === undefined || resourceOfKind(object.kind) === `${resource}s`);
  });
}

it.each(actionKinds)('%s declares what it writes through the API', async (name) => {
  const kind = registry[name] as MeansKind<Action>;
  const examples = actionExamples.filter((action) => action.kind === name);
  const actions = [...examples, ...(await fc.sample(anyAction(name), { numRuns: 20, seed: 1 }))];
  expect(actions.flatMap((action) => undeclared(kind, action))).toEqual([]);
});

it.each(declaring('writes', 'untriedWrites'))('%s fails this test without its declaration', async (name) => {
  const kind: MeansKind<Action> = { ...(registry[name] as MeansKind<Action>), effects: 'none' };
  const actions = [...actionExamples, ...(await fc.sample(anyAction(name), { numRuns: 5, seed: 1 }))];
  expect(actions.flatMap((action) => (action.kind === name ? undeclared(kind, action) : []))).not.toEqual([]);
});

it('fails for a kind that declares only one of its objects', () => {
  const kind = registry['node-settings'];
  const action = actionExamples.find((each) => each.kind === 'node-settings')!;
  const onlyRecord: typeof kind = {
    ...kind,
    effects: { writes: (...given) => effectsOf(kind).writes!(...given).slice(1) },
  };
  expect(undeclared(onlyRecord, action)).toContainEqual(expect.stringContaining(' label node w-1 '));
});

it.each(declaring('writes'))('the dry run of %s has its taints', (name) => {
  const kind = registry[name] as MeansKind<Action>;
  for (const action of [...actionExamples, ...editExamples].filter((each) => each.kind === name)) {
    const isTried = effectsOf(kind).writes!(action, context).some(
      ({ body }) => below(body, 'spec', 'taints') !== undefined,
    );
    expect(isTried || !kind.script(action).shell.includes(' taint node ')).toBe(true);
  }
});
