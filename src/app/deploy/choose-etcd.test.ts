import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { releaseFrom } from '../../artifacts/maker.ts';
import { publish } from '../../artifacts/testing/published-release.ts';
import { startUpstream } from '../../artifacts/testing/upstream-server.ts';
import { useAsMirror } from '../../artifacts/testing/use-as-mirror.ts';
import { release } from '../../catalogue/catalogue.ts';
import { etcdPatchIn, withEtcdPatch } from '../../catalogue/etcd-patches.ts';
import { VirtualClock } from '../../engine/virtual-clock.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { imageIn } from '../../facts/node-versions.ts';
import { carryOut, never } from '../../sim/deployment.ts';
import { SimWorld } from '../../sim/sim-world.ts';
import { podVersion } from '../../sim/versions.ts';
import { clusterText, controlPlane } from '../../spec/testing/cluster-texts.ts';
import { asLines } from '../../util/progress.ts';
import { readLock, writeLock } from '../artifacts/artifact-lock.ts';
import { bundleArtifacts } from '../artifacts/bundle-artifacts.ts';
import { lockArtifacts } from '../artifacts/lock-artifacts.ts';
import { readClusterFile } from '../files/cluster-file.ts';
import type { SourceWish } from '../releases/artifact-source.ts';
import { lockedSources } from './locked-sources.ts';
import { planWithSources } from './plan-cluster.ts';
import { firstMode } from './plan-mode.ts';
import { sha256 } from '../../util/sha256.ts';

vi.setConfig({ testTimeout: 300_000 });

const [KUBEADMS, USUAL, LATER] = [release('1.36.3').versions.etcd, release('1.36.3').versions['etcd-patch'], '3.6.99'];
const OF_NEXT = release('1.37.2').versions['etcd-patch'];

const server = await startUpstream();
afterAll(() => server.close());
for (const version of ['1.35.12', '1.36.3', '1.37.2'] as const)
  for (const etcd of [USUAL, LATER])
    publish(withEtcdPatch(releaseFrom('upstream', release(version)), etcd), server, 'amd64');
// Simulated machines tell the version of a program by its digest.
for (const path of [...server.files.keys()].filter((each) => /\/kube(adm|let|ctl)$/.test(each)))
  server.files.set(path, Buffer.from(path)).set(`${path}.sha256`, Buffer.from(sha256(path)));

interface Wish {
  readonly etcd?: string;
  readonly version?: string;
  readonly controlPlanes?: number;
  readonly source?: SourceWish;
}

/** Two simulated machines, with real downloads, locks and bundles. The file has the first one. */
async function machines() {
  const folder = useAsMirror(server);
  const [file, lockFile] = [join(folder, 'cluster.yaml'), join(folder, 'cluster.lock')];
  const write = ({ etcd, version = '1.36.3', controlPlanes = 1 }: Wish = {}) => {
    const spec = `controlPlane: { etcd: { ${etcd === undefined ? '' : `version: ${etcd}`} } }`;
    writeFileSync(
      file,
      clusterText({ spec, version, nodes: [1, 2].slice(0, controlPlanes).map((n) => controlPlane(n)) }),
    );
    return readClusterFile(file);
  };
  const world = new SimWorld((await write({ controlPlanes: 2 })).cluster, new VirtualClock());
  const apply = async (wish: Wish = {}) => {
    const [loaded, said] = [await write(wish), [] as string[]];
    const { planned, records } = await carryOut(world, async ({ fleet: all }) => {
      const fleet = new Map([...all].slice(0, loaded.cluster.nodes.length));
      const purpose = { kind: 'run', consents: { allowed: [{ code: 'downgrade' }], ask: async () => true } } as const;
      const [source, onProgress] = [
        wish.source ?? ({ source: 'upstream' } as const),
        asLines((line) => said.push(line)),
      ];
      const context = { fleet, source, purpose, onProgress, signal: never(), mode: firstMode(loaded) };
      const { last, withNewLock } = await lockedSources(loaded, context);
      const planning = planWithSources(loaded, { last }, context);
      // The world's clock gives up whenever the work waits for a file or the server.
      const ended = Promise.allSettled([planning]);
      await vi.waitFor(() => world.clock.drive(ended), { timeout: 200_000, interval: 10 });
      const made = withNewLock(await planning);
      if (made.newLock !== undefined) await writeLock(lockFile, made.newLock.lock);
      return made;
    });
    expect(records.filter(({ type }) => type === 'step.failed')).toEqual([]);
    return {
      steps: planned.plan.steps.map(({ id }) => id).filter((id) => id !== 'cluster/authors'),
      notices: said.filter((line) => /^notice: .*etcd/.test(line)),
    };
  };
  /** A member whose image is not on its node would not start. */
  const members = () =>
    [...world.machines.values()].flatMap((machine) => {
      const [{ images }, image] = [machine.facts, imageIn(machine.text(manifestPath('etcd')))];
      if (image === '') return [];
      return images.state === 'known' && image in images.value ? podVersion(machine, 'etcd') : `no ${image}`;
    });
  const bundle = async () => {
    const directory = join(folder, 'bundle');
    await bundleArtifacts({ file, directory, isLinked: true, isCompressed: false, withPackages: false }, quietly);
    return { source: 'bundle', directory } as const;
  };
  const locked = async () => etcdPatchIn((await readLock(file))!.lock!.artifacts);
  return { file, lockFile, write, apply, members, bundle, locked };
}

const NOTHING = { steps: [], notices: [] };
const quietly = { signal: never(), onProgress: () => undefined };

it('a new cluster gets the default, and the key moves it and its lock to another release and back', async () => {
  const { apply, members, locked, file } = await machines();
  await apply();
  const before = await readLock(file);
  expect([members(), await locked(), await apply()]).toEqual([[USUAL], USUAL, NOTHING]);
  expect((await apply({ etcd: LATER })).steps).toEqual([
    'cp-1/images',
    'cp-1/save-etcd-before-patch',
    'cp-1/upgrade-etcd',
  ]);
  expect([members(), await locked(), await apply({ etcd: LATER }), await apply()]).toEqual([
    [LATER],
    LATER,
    NOTHING,
    NOTHING,
  ]);
  await apply({ etcd: USUAL });
  expect([members(), await readLock(file)]).toEqual([[USUAL], before]);
});

it.each([KUBEADMS, LATER])('without the key and the lock, %s stays, and a join gets it', async (etcd) => {
  const { apply, members, lockFile } = await machines();
  await apply({ etcd });
  rmSync(lockFile);
  expect((await apply()).steps).toEqual([]);
  await apply({ controlPlanes: 2 });
  expect([members(), (await apply({ controlPlanes: 2 })).steps]).toEqual([[etcd, etcd], []]);
});

it("a lock of an earlier kubewright creates a cluster with kubeadm's etcd, and stays as it is", async () => {
  const { apply, members, write, file, lockFile } = await machines();
  await write();
  const { lock } = await lockArtifacts({ file, isUpdate: false, source: { source: 'upstream' } }, quietly);
  await writeLock(lockFile, { ...lock, artifacts: lock.artifacts.filter(({ name }) => name !== 'images-etcd-patch') });
  const before = await readLock(file);
  const notices = [
    `notice: etcd ${KUBEADMS} lacks the fix for CVE-2026-73500. Set spec.controlPlane.etcd.version: ${USUAL}`,
  ];
  expect((await apply()).notices).toEqual(notices);
  expect([members(), await readLock(file)]).toEqual([[KUBEADMS], before]);
  expect(await apply()).toEqual({ steps: [], notices });
  expect([(await apply({ etcd: USUAL })).notices, members()]).toEqual([[], [USUAL]]);
});

it('upgrades never lower etcd, and its next minor version and a rollback get the defaults', async () => {
  const { apply, members } = await machines();
  await apply({ version: '1.35.12', etcd: LATER });
  expect((await apply()).steps).not.toContain('cp-1/upgrade-etcd');
  expect(members()).toEqual([LATER]);
  await apply({ version: '1.37.2' });
  expect([members(), await apply({ version: '1.37.2' })]).toEqual([[OF_NEXT], NOTHING]);
  await apply();
  expect([members(), await apply()]).toEqual([[USUAL], NOTHING]);
});

it('a bundle has the release of its file. Without it, the key is rejected, and a join gets a notice', async () => {
  const { apply, members, bundle, write, lockFile } = await machines();
  await apply();
  const usual = await bundle();
  await expect(apply({ etcd: LATER, source: usual })).rejects.toThrow(`lacks etcd ${LATER}`);
  await apply({ etcd: LATER, source: await bundle() });
  expect(members()).toEqual([LATER]);
  rmSync(lockFile);
  await write();
  const { notices } = await apply({ controlPlanes: 2, source: await bundle() });
  expect([members(), notices]).toEqual([[LATER, USUAL], [expect.stringContaining(`although others run ${LATER}`)]]);
});

it('a named release needs a proof, and the digest in the lock', async () => {
  const { apply, file, lockFile } = await machines();
  await apply({ etcd: LATER });
  publish(withEtcdPatch(releaseFrom('upstream', release('1.36.3')), '3.6.77'), server, 'amd64');
  await expect(apply({ etcd: '3.6.77' })).rejects.toMatchObject({ hint: expect.stringContaining('--allow digest=') });
  const { sha256: digest } = (await readLock(file))!.lock!.artifacts.find(({ name }) => name === 'images-etcd-patch')!;
  writeFileSync(lockFile, readFileSync(lockFile, 'utf8').replace(digest, '0'.repeat(64)));
  await expect(apply({ etcd: LATER })).rejects.toMatchObject({ code: 'lock-unfit' });
});
