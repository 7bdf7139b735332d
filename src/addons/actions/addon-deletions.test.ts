import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { HELM } from '../../shell/addon-shell.ts';
import type { Action } from '../../actions/action.ts';
import { FakeRoot } from '../../actions/testing/run-compiled.ts';

let root: FakeRoot;
beforeEach(() => void (root = new FakeRoot()));
afterEach(() => root.remove());

const run = (action: Action) => root.run([{ role: 'means', action }]);
const deletions = (): readonly string[] =>
  root.calls().flatMap((call) => / delete (?:--raw )?(\S+)/.exec(call)?.[1] ?? []);

describe('the replacement of a claim', () => {
  const object = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace: 'shop', name: 'data' };

  /** The claim stays until the pod `web` is deleted. */
  function replace(pods: readonly string[], ownPods: readonly string[] = []) {
    root.standIn(
      'kubectl',
      `case "$*" in
        *' get pods '*) printf '%s\\n' '${pods.join("' '")}' ;;
        *' get --raw '*) if grep -q 'delete pod/web' ${root.at('calls')}; then \
echo '(NotFound)'; exit 1; else echo '{"uid":"u1"}'; fi ;;
      esac`,
    );
    return run({
      kind: 'addon-object-absent',
      addon: 'shop',
      namespace: 'shop',
      deadlineSeconds: 3,
      object,
      path: '/claim',
      uid: 'u1',
      unlessApplied: false,
      ownPods,
    });
  }

  it('deletes the pods that mount it, and no others', () => {
    const { exitCode } = replace([
      'web|Running|ReplicaSet|logs data',
      'done|Succeeded||data',
      'db|Running|StatefulSet|data-db-0',
      'data|Running||',
    ]);
    expect([exitCode, deletions()]).toEqual([0, ['/claim', 'pod/web', 'pod/done']]);
  });

  it('deletes a pod without a controller only if the add-on makes it again', () => {
    expect(replace(['web|Running||data'])).toMatchObject({
      exitCode: 1,
      output: [expect.stringContaining('Pod shop/web mounts')],
    });
    expect(deletions()).toEqual([]);
    expect(replace(['web|Running||data'], ['web']).exitCode).toBe(0);
  });
});

describe('the removal of a release with a delete hook', () => {
  /** `job`: its annotation and its state. Helm fails unless it skips the hook. */
  function remove(job: string, runsHooks: boolean) {
    root.moves(HELM);
    root.standIn('kubectl', `case "$*" in *' get job/clean '*) printf %s '${job}' ;; esac`);
    const jobs = [{ apiVersion: 'batch/v1', kind: 'Job', namespace: 'shop', name: 'clean' }];
    mkdirSync(dirname(root.at(HELM)), { recursive: true });
    writeFileSync(root.at(HELM), '#!/bin/sh\ncase "$*" in *--no-hooks* | *get?manifest*) ;; *) exit 1 ;; esac\n', {
      mode: 0o700,
    });
    return run({
      kind: 'helm-release-absent',
      release: 'shop',
      namespace: 'shop',
      deadlineSeconds: 3,
      deletable: [],
      crds: [],
      hooks: { run: runsHooks, jobs },
    });
  }

  it.each([
    ['deletes its failed Job first', 'pre-delete|True', ['job/clean']],
    ['leaves a Job that may still succeed', 'pre-delete|', []],
    ['leaves a failed Job that is no hook', '|True', []],
    ['needs no Job', '', []],
  ])('%s, and names the way through if it fails', (_name, job, deleted) => {
    const { exitCode, output } = remove(job, true);
    expect([exitCode, output.at(-1), deletions()]).toEqual([
      1,
      expect.stringContaining('--allow skip-hooks=shop'),
      deleted,
    ]);
  });

  it('can skip it, and then ends a Job that could still start', () => {
    expect([remove('pre-delete|', false).exitCode, deletions()]).toEqual([0, ['job/clean']]);
  });
});
