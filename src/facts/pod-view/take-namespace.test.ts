import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { namespaceManifest } from './probe-manifest.ts';
import { NAMESPACE_INPUT, takeNamespace } from './take-namespace.ts';

/**
 * An API server whose first namespace is the file `there`: RUN|THROUGH|CREATED|DELETED|CONDITIONS.
 * Others can always be created.
 */
const KUBECTL = `kubectl() {
  echo "$*" >> "$API/calls"
  case "$*" in
    *' create '*) grep -q '"kubewright-verify"' || return 0; [ ! -e "$API/there" ] \
|| { echo AlreadyExists >&2; return 1; }; printf 'mine|cp-1|%s|' "$NOW" > "$API/there" ;;
    *' get namespace '*) cat "$API/there" ;;
    *' delete namespaces '*" kubewright.dev/run=$(cut -d'|' -f1 "$API/there")" \
| *' /api/v1/namespaces/kubewright-verify/finalize '*) rm "$API/there" ;;
    *' wait --for=delete '*) rm "$API/there" ;;
    *) return 9 ;;
  esac
}`;

let api: string;
beforeEach(() => (api = mkdtempSync(join(tmpdir(), 'take-'))));
afterEach(() => rmSync(api, { recursive: true }));

const secondsAgo = (seconds: number): string => new Date(Date.now() - seconds * 1000).toISOString();

function take(there?: string, then = '', standIns = KUBECTL) {
  writeFileSync(join(api, NAMESPACE_INPUT), namespaceManifest({ runId: 'mine', through: 'cp-1' }));
  if (there !== undefined) writeFileSync(join(api, 'there'), there);
  const script = `api() { return 7; }\n${standIns}\n${takeNamespace({ runId: 'mine', through: 'cp-1' })}\n${then}`;
  const { status, stdout } = spawnSync('sh', ['-c', script], {
    env: { PATH: process.env['PATH'], API: api, NOW: secondsAgo(0), KW_IN: api, d: api },
    encoding: 'utf8',
  });
  const left = existsSync(join(api, 'there')) ? readFileSync(join(api, 'there'), 'utf8') : '';
  return {
    status,
    stdout,
    owner: left.split('|')[0],
    deletes: readFileSync(join(api, 'calls'), 'utf8').includes(' delete '),
  };
}

it('makes the namespace where there is none', () =>
  expect(take()).toEqual({ status: 0, stdout: '', owner: 'mine', deletes: false }));

it('leaves that of a verification that is at work through another control plane, and says whose it is', () => {
  const since = secondsAgo(100);
  expect(take(`other|cp-2|${since}|`)).toEqual({
    status: 75,
    stdout: `other|cp-2|${since}\n`,
    owner: 'other',
    deletes: false,
  });
});

it.each([
  ['has stood for too long', `other|cp-2|${secondsAgo(130)}|`],
  ['was left by one through this same control plane', `other|cp-1|${secondsAgo(10)}|`],
])('takes one away that %s', (_what, there) =>
  expect(take(there)).toEqual({ status: 0, stdout: '', owner: 'mine', deletes: true }),
);

const REPORT = 'echo "$ns $(grep -c for=delete "$API/calls")"';

it.each([
  ['waits for one that goes', `${secondsAgo(1)}|`, 'kubewright-verify 1', 'mine'],
  [
    'ends at once an empty one that only a dead aggregated API keeps',
    `${secondsAgo(6)}|NamespaceDeletionDiscoveryFailure`,
    'kubewright-verify 0',
    'mine',
  ],
  [
    'takes another name at once if objects keep it',
    `${secondsAgo(30)}|NamespaceDeletionDiscoveryFailure NamespaceContentRemaining`,
    'kubewright-verify-2 0',
    'other',
  ],
])('%s', (_what, ending, report, owner) =>
  expect(take(`other|cp-2|${secondsAgo(40)}|${ending}|7`, REPORT)).toMatchObject({
    status: 0,
    stdout: `${report}\n`,
    owner,
  }),
);

it('pauses if the wait for a namespace fails', () => {
  const standIns = `${KUBECTL.replace(/.*--for=delete.*/, '')}\nsleep() { rm "$API/there"; }`;
  expect(take(`other|cp-2|${secondsAgo(40)}|${secondsAgo(1)}||7`, REPORT, standIns).stdout).toBe(
    'kubewright-verify 1\n',
  );
});

it('keeps the namespace that a request of its own has made without an answer', () =>
  expect(take(`mine|cp-1|${secondsAgo(1)}|`)).toEqual({ status: 0, stdout: '', owner: 'mine', deletes: false }));
