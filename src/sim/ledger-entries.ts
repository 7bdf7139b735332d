import type { Action, ActionByKind, ActionKind } from '../actions/action.ts';
import { sysctlsUnder } from '../model/kernel-settings.ts';
import { sysctlPath } from '../model/node-system.ts';
import { INIT_MARK, JOIN_MARK, KUBELET_DROP_IN, STORE_DIR } from '../shell/remote-paths.ts';
import { sha256 } from '../util/sha256.ts';
import { keysTextOf } from './key-effects.ts';
import { noteChange, noteClaim, noteDirectory, type LedgerChange } from './sim-ledger.ts';
import { textOf, type Work } from './work.ts';

/**
 * The changes that scripts record in the ledger before they make them. Kinds that only repairs use are not simulated.
 * All other missing kinds change nothing on the machine's disk.
 */
const changes: { readonly [K in ActionKind]?: (action: ActionByKind[K], work: Work) => readonly LedgerChange[] } = {
  absent: ({ path, secret }) => [{ path, what: secret ? 'secret' : 'removed' }],
  'encryption-keys': (action, work) => [
    { path: action.path, what: 'secret', sha256: sha256(keysTextOf(action, work)) },
  ],
  file: ({ path, content, was }, work) => [
    { path, what: 'hidden' in was ? 'secret' : 'file', sha256: sha256(textOf(content, work)) },
  ],
  'etcd-founded': () => [{ path: INIT_MARK, what: 'mark' }],
  'kubeadm-init': () => [{ path: INIT_MARK, what: 'mark' }],
  'kubeadm-join': () => [{ path: JOIN_MARK, what: 'mark' }],
  'kubelet-settings': ({ path, content }) =>
    path === KUBELET_DROP_IN ? [{ path, what: 'file', sha256: content.text }] : [],
  module: ({ name }) => [{ path: name, what: 'module' }],
  packages: ({ names, keepOff }, { machine }) => {
    const isMissing = (name: string): boolean => machine.facts.packages[name] === undefined;
    return [
      ...keepOff
        .filter((off) => isMissing(off.package))
        .map(({ unit }): LedgerChange => ({ path: `/etc/systemd/system/${unit}`, what: 'masked' })),
      ...names.filter(isMissing).map((path): LedgerChange => ({ path, what: 'package' })),
    ];
  },
  'place-secret': ({ path, slot }, work) => [
    { path, what: 'secret', sha256: sha256(textOf([{ ...slot, type: 'text' }], work)) },
  ],
  program: ({ path, blob }) => [{ path, what: 'program', sha256: blob.sha256 }],
  sysctl: ({ name, except = [] }, { machine }) =>
    sysctlsUnder(name, except, machine.facts.sysctls).map((each) => ({ path: sysctlPath(each), what: 'sysctl' })),
  unit: ({ unit }) => [{ path: unit, what: 'unit' }],
};

/** Kinds whose scripts create the directory of their file. */
const MAKES_DIRECTORY: ReadonlySet<ActionKind> = new Set<ActionKind>([
  'encryption-keys',
  'file',
  'place-secret',
  'program',
]);

/** Records the changes of an action in the machine's ledger. */
export function noteAction(action: Action, work: Work): void {
  const noted = changes[action.kind] as ((action: Action, work: Work) => readonly LedgerChange[]) | undefined;
  for (const change of noted?.(action, work) ?? []) {
    noteChange(work.machine, change);
    noteClaim(work.machine, work.world.name);
    if (MAKES_DIRECTORY.has(action.kind))
      noteDirectory(work.machine, change.path.slice(0, change.path.lastIndexOf('/')));
  }
  if (action.kind === 'program') noteDirectory(work.machine, `${STORE_DIR}/${action.blob.sha256}`);
}
