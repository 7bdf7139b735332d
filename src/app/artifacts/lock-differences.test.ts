import { describe, expect, it } from 'vitest';
import { artifactLockJson } from '../../contract/artifact-lock.ts';
import { extendedLock, lockDifferences, type AtHand } from './lock-differences.ts';

const OLD = 'a'.repeat(64);
const NEW = 'b'.repeat(64);
const kubeadm = { name: 'kubeadm', version: '1.36.3', sha256: OLD, recipe: 'r1' };
const runc = { name: 'runc', version: '1.4.3', sha256: OLD, recipe: 'r2' };
const base = { kubernetes: '1.36.3', architecture: 'amd64', source: 'go' } as const;
const lock = artifactLockJson({ ...base, artifacts: [kubeadm, runc] });
const now = (change: Partial<AtHand> = {}): AtHand => ({ ...base, artifacts: [kubeadm, runc], ...change });
const otherRunc = (change: Partial<AtHand['artifacts'][number]>): Partial<AtHand> => ({
  artifacts: [kubeadm, { ...runc, sha256: NEW, ...change }],
});

describe('what differs from the lock', () => {
  it('is nothing where the bytes are the same, wherever they come from', () => {
    expect(lockDifferences(lock, now())).toEqual([]);
    expect(
      lockDifferences(
        lock,
        now({ source: 'upstream', artifacts: [kubeadm, { name: 'runc', version: '1.4.3', sha256: OLD }] }),
      ),
    ).toEqual([]);
  });

  it.each<readonly [string, Partial<AtHand>, string]>([
    [
      'a new processor from another source',
      { architecture: 'arm64', source: 'upstream' },
      'arm64 source: go in the lock, upstream now',
    ],
    [
      'a new processor with another version',
      { ...otherRunc({ version: '1.4.4' }), architecture: 'arm64' },
      'arm64 runc: version 1.4.3 in the lock, 1.4.4 now',
    ],
    ['one that went', { artifacts: [kubeadm] }, 'runc: in the lock, but no longer used'],
    ['one that came', { artifacts: [kubeadm, runc, { ...runc, name: 'ctr' }] }, 'ctr: not in the lock'],
    ['another version', otherRunc({ version: '1.4.4' }), 'runc: version 1.4.3 in the lock, 1.4.4 now'],
    [
      'another recipe',
      otherRunc({ recipe: 'r3' }),
      `runc: sha256 ${OLD} in the lock, ${NEW} now: this version of kubewright builds it differently`,
    ],
    ['another machine', otherRunc({}), 'it was built with another C compiler'],
    ['another source', { ...otherRunc({}), source: 'upstream' }, 'it is from another source'],
  ])('is told of %s', (_what, change, line) => {
    const [found, ...rest] = lockDifferences(lock, now(change));
    expect(found).toContain(line);
    expect(rest).toEqual([]);
  });

  it('is nothing where only some clusters use an artifact, which locks of earlier versions do not have', () => {
    const policy = { ...runc, name: 'images-policy' };
    expect(lockDifferences(lock, now({ artifacts: [kubeadm, runc, policy] }))).toEqual([]);
    expect(lockDifferences(artifactLockJson({ ...base, artifacts: [kubeadm, runc, policy] }), now())).toEqual([]);
    expect(
      lockDifferences(
        artifactLockJson({ ...base, artifacts: [kubeadm, runc, policy] }),
        now({ artifacts: [kubeadm, runc, { ...policy, sha256: NEW }] }),
      ),
    ).toHaveLength(1);
    expect(extendedLock(lock, artifactLockJson({ ...base, artifacts: [{ ...kubeadm, sha256: NEW }, policy] }))).toEqual(
      { ...lock, artifacts: [kubeadm, runc, policy] },
    );
    expect(extendedLock(lock, lock)).toBeUndefined();
  });

  it(
    'is only of artifacts that keep their version if the cluster file has another Kubernetes, ' +
      'which then gets a new lock',
    () => {
      const upgraded = {
        kubernetes: '1.37.2',
        artifacts: [
          { ...kubeadm, version: '1.37.2', sha256: NEW },
          { ...runc, name: 'ctr' },
        ],
      };
      expect(lockDifferences(lock, now(upgraded))).toEqual([]);
      expect(lockDifferences(lock, now({ ...upgraded, ...otherRunc({}) }))).toEqual([
        expect.stringContaining('runc: sha256'),
      ]);
      const next = artifactLockJson({ ...base, kubernetes: '1.37.2', artifacts: [{ ...kubeadm, sha256: NEW }] });
      expect(extendedLock(lock, next)).toBe(next);
    },
  );

  it('is found for each architecture, after the lock has taken a new one', () => {
    const arm64 = { architecture: 'arm64', artifacts: [kubeadm, { ...runc, sha256: NEW }] };
    const mixed = { ...lock, otherArchitectures: [arm64] };
    expect(lockDifferences(lock, mixed)).toEqual([]);
    expect(extendedLock(lock, mixed)).toEqual(mixed);
    expect(extendedLock(lock, { ...lock, ...arm64 })).toEqual(mixed);
    expect(extendedLock(mixed, lock)).toBeUndefined();
    expect(lockDifferences(mixed, now(arm64))).toEqual([]);
    expect(lockDifferences(mixed, now({ architecture: 'arm64' }))).toEqual([
      expect.stringContaining(`arm64 runc: sha256 ${NEW} in the lock, ${OLD} now`),
    ]);
  });

  it('is told where nothing is known of the recipe', () => {
    const { recipe: _recipe, ...bundled } = runc;
    expect(lockDifferences(lock, now({ artifacts: [kubeadm, { ...bundled, sha256: NEW }] }))).toEqual([
      expect.stringContaining('the reason is unknown'),
    ]);
  });

  it('is known before anything is made where recipes differ, and not guessed where they do not', () => {
    const unmade = (recipe: string): Partial<AtHand> => ({
      artifacts: [kubeadm, { ...runc, sha256: undefined, recipe }],
    });
    expect(lockDifferences(lock, now(unmade('r2')))).toEqual([]);
    expect(lockDifferences(lock, now(unmade('r3')))).toEqual([
      'runc: this version of kubewright builds it differently',
    ]);
  });
});
