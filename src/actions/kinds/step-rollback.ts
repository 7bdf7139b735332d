import { LOGIN_MARK, LOGIN_SECONDS } from '../../shell/login-mark.ts';
import { command, quote } from '../../shell/quote.ts';
import type { MeansKind } from '../kind.ts';
import { healthShell, type ComponentHealth } from './component-running.ts';
import { HEALTHY_SECONDS, UNDONE } from './component-settings.ts';
import { triedAgainShell, type TestPod } from './pod-starts.ts';
import { TEST_POD_MANIFEST } from './test-pod-shell.ts';
import { ARMED, armShell, SETTLE, type StepRollback } from './step-rollback-shell.ts';
import { DAMAGED_DIR, SET_ASIDE_SHELL } from './files-recreated.ts';

/**
 * From here to the step's `ChangeKeptAction`, the node undoes the change by itself: if an action fails, if the script
 * is killed, and at the next boot. Only the script decides which of the two happens.
 */
export interface RollbackArmedAction {
  readonly kind: 'way-back-armed';
  readonly node: string;
  readonly back: StepRollback;
  /** Files of which a copy stays also after the change is kept. */
  readonly keeps?: readonly string[];
  /** What the step waits for after it has gone back: a test pod, or a component of the control plane. A repair has none. */
  readonly proof?: Pick<TestPod, 'image'> | { readonly component: string; readonly health: ComponentHealth };
}

export interface ChangeKeptAction {
  readonly kind: 'change-kept';
}

/** Waits until the workstation has opened a new SSH connection to the node, and has become root. */
export interface LoginCheckedAction {
  readonly kind: 'login-checked';
}

function proofShell({ node, proof }: RollbackArmedAction): string {
  const words = `${UNDONE} on ${node}`;
  if (proof === undefined) return `echo ${quote(words)}`;
  if ('image' in proof) return triedAgainShell({ node, ...proof }, words);
  const awaited = quote(`${proof.component} to work with the old settings`);
  return `is_healthy() { ${healthShell(proof.health)}; }
[ -n "\${kw_is_ending:-}" ] || kw_until ${HEALTHY_SECONDS} ${awaited} is_healthy
echo ${quote(words)}`;
}

function keepShell({ keeps = [] }: RollbackArmedAction): string {
  const copy = `(umask 077; mkdir -p "$kept"; ${command('cp', '-a', '--parents', ...keeps)} "$kept")`;
  return keeps.length === 0 ? '' : `${SET_ASIDE_SHELL}\n${copy}\n`;
}

export const rollbackArmedKind: MeansKind<RollbackArmedAction> = {
  words: ({ node, keeps = [] }) =>
    `prepare ${node} to undo the change by itself${keeps.length > 0 ? `, and copy the old files to ${DAMAGED_DIR}-TIME` : ''}`,
  effects: 'none',
  details: () => ({}),
  script: (action) => ({
    shell: keepShell(action) + armShell(action.back),
    undo: `[ -e ${ARMED} ] || exit 0
rm -f ${TEST_POD_MANIFEST}
kw_is_ending=\${kw_is_ending:-} sh ${SETTLE} || exit 0
${proofShell(action)}`,
  }),
};

export const changeKeptKind: MeansKind<ChangeKeptAction> = {
  words: () => 'keep the change',
  effects: 'none',
  details: () => ({}),
  script: () => ({ shell: `sh ${SETTLE} keep` }),
};

const MARK = `"$KW_IN/${LOGIN_MARK}"`;

export const loginCheckedKind: MeansKind<LoginCheckedAction> = {
  words: () => 'check that a new SSH login works',
  effects: 'none',
  details: () => ({}),
  lasts: () => ({ usualSeconds: 1, mostSeconds: LOGIN_SECONDS }),
  script: () => ({
    shell: `kw_pause=0.1 kw_until ${LOGIN_SECONDS} ${quote('a new SSH login')} test -s ${MARK}\ngrep -qx yes ${MARK}`,
  }),
};
