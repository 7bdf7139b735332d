import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Planned } from '../../plan/plan.ts';
import { sha256 } from '../../util/sha256.ts';
import type { Action } from '../action.ts';
import { DRIFTED_EXIT } from '../kind.ts';
import { goingBack } from '../testing/ledger-steps.ts';
import { FakeRoot } from '../testing/run-compiled.ts';

vi.setConfig({ testTimeout: 60_000 });

const OLD = 'maxPods: 110\n';
const NEW = 'maxPods: 200\n';
const MODE = 0o640;

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  for (const name of ['chown', 'systemd-run']) root.standIn(name);
  root.standIn('journalctl', `echo 'E1218 err="maxPods is wrong"'`);
  writeFileSync(root.at('config.yaml'), OLD, { mode: MODE });
});
afterEach(() => root.remove());

/** A kubelet that rejects this text ends at once, and systemd starts it again. */
function kubelet(refuses: string): void {
  const isRefused = `grep -qF '${refuses}' ${root.at('config.yaml')}`;
  root.standIn(
    'systemctl',
    `case "$*" in *NRestarts*) if ${isRefused}; then echo 3; else echo 0; fi ;;
      *InvocationID*kubelet*) grep -c 'restart kubelet' ${root.at('calls')} ;; esac`,
  );
  root.standIn(
    'kubectl',
    `if ${isRefused}; then echo 'True 2000-01-01T00:00:00Z'; else echo "True $(date -u +%Y-%m-%dT%H:%M:%SZ)"; fi`,
  );
}

const settings = (): Planned<Action> => ({
  role: 'goal',
  action: {
    kind: 'kubelet-settings',
    node: 'w-1',
    path: root.at('config.yaml'),
    content: { text: sha256(NEW) },
    was: { sha256: sha256(OLD), text: OLD },
  },
});
const run = () => root.run(goingBack([root.at('config.yaml')], [settings()]), { [sha256(NEW)]: NEW });
const restarts = (): number => root.calls().filter((call) => call === 'systemctl restart kubelet.service').length;

it('starts the kubelet with the new settings and keeps the mode of the file', () => {
  kubelet('nothing');
  expect(run()).toMatchObject({ exitCode: 0 });
  expect([
    readFileSync(root.at('config.yaml'), 'utf8'),
    statSync(root.at('config.yaml')).mode % 0o1000,
    restarts(),
  ]).toEqual([NEW, MODE, 1]);
});

it('puts the old settings back where the kubelet does not start, and says why', () => {
  kubelet('200');
  const { exitCode, output } = run();
  expect(exitCode).toBe(1);
  expect(output.join('\n')).toContain('maxPods is wrong');
  expect([
    readFileSync(root.at('config.yaml'), 'utf8'),
    statSync(root.at('config.yaml')).mode % 0o1000,
    restarts(),
  ]).toEqual([OLD, MODE, 2]);
});

it('changes nothing where somebody has changed the file since', () => {
  kubelet('nothing');
  writeFileSync(root.at('config.yaml'), 'maxPods: 50\n');
  expect(run().exitCode).toBe(DRIFTED_EXIT);
  expect(readFileSync(root.at('config.yaml'), 'utf8')).toBe('maxPods: 50\n');
});
