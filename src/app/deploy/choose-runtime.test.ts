import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { releaseFrom } from '../../artifacts/maker.ts';
import { digestsOf, publish } from '../../artifacts/testing/published-release.ts';
import { startUpstream } from '../../artifacts/testing/upstream-server.ts';
import { useAsMirror } from '../../artifacts/testing/use-as-mirror.ts';
import { release } from '../../catalogue/catalogue.ts';
import { components, firstComponents } from '../../catalogue/components.ts';
import { withKept } from '../../catalogue/kept-components.ts';
import { runtimeIn, withRuntime } from '../../catalogue/runtime-patches.ts';
import { VirtualClock } from '../../engine/virtual-clock.ts';
import { PREFERRED_RUNC, programPath } from '../../facts/runtime-program.ts';
import { carryOut, never } from '../../sim/deployment.ts';
import { programVersions } from '../../sim/encode-host.ts';
import type { SimMachine } from '../../sim/sim-machine.ts';
import { SimWorld } from '../../sim/sim-world.ts';
import { clusterText, controlPlane } from '../../spec/testing/cluster-texts.ts';
import { asLines } from '../../util/progress.ts';
import { readLock, writeLock } from '../artifacts/artifact-lock.ts';
import { bundleArtifacts } from '../artifacts/bundle-artifacts.ts';
import { lockArtifacts } from '../artifacts/lock-artifacts.ts';
import { readClusterFile } from '../files/cluster-file.ts';
import type { SourceWish } from '../releases/artifact-source.ts';
import { lockedSources } from './locked-sources.ts';
import { planWithSources } from './plan-cluster.ts';
import type { PlannedCluster } from './plan-context.ts';
import { firstMode } from './plan-mode.ts';

const OLD = { containerd: '2.3.1', runc: '1.4.1' };
const NEW = { containerd: '2.3.99', runc: '1.4.99' };
const USUAL = { containerd: components.containerd, runc: components.runc };
const keysOf = ({ containerd, runc }: typeof OLD): string => `version: ${containerd}, runcVersion: ${runc}`;
const runcAt = (version: string): string => `/github.com/opencontainers/runc/releases/download/v${version}/runc.amd64`;

const server = await startUpstream();
afterAll(() => server.close());
publish(withKept(releaseFrom('upstream', release('1.36.3')), firstComponents), server, 'amd64');
for (const versions of [OLD, NEW, USUAL]) {
  publish(withRuntime(releaseFrom('upstream', release('1.36.3')), versions), server, 'amd64');
  server.files.set(runcAt(versions.runc), Buffer.from(versions.runc));
}

function versionOn(machine: SimMachine, name: string): string | undefined {
  const file = machine.file(programPath(name));
  return file.type === 'link' ? programVersions.get(file.target.split('/').at(-2)!) : machine.text(programPath(name));
}

/** The world's clock gives up whenever the work waits for a file or the server. */
async function drive<T>({ clock }: SimWorld, work: Promise<T>): Promise<T> {
  const ended = Promise.allSettled([work]);
  await vi.waitFor(() => clock.drive(ended), { timeout: 300_000, interval: 10 });
  return work;
}

function useDigests(folder: string, isListed: (name: string) => boolean): void {
  const lines = [...digestsOf(server)].flatMap(([name, sha256]) => (isListed(name) ? `${sha256}  ${name}\n` : []));
  writeFileSync(join(folder, 'digests'), lines.join(''));
}

/** Simulated machines, with real downloads, locks and bundles. */
async function clusterWith(firstKeys: string, hasFirstFlannel = false) {
  const folder = useAsMirror(server);
  // Without its digest, the mirror's newer flannel is not taken.
  if (hasFirstFlannel) useDigests(folder, (name) => name !== release('1.36.3').images.flannel);
  const [file, lockFile] = [join(folder, 'cluster.yaml'), join(folder, 'cluster.lock')];
  const write = (keys: string) => {
    const nodes = [controlPlane(1), ...[1, 2].map((n) => `{ name: w-${n}, address: 10.0.0.2${n}, role: worker }`)];
    writeFileSync(file, clusterText({ spec: `containerd: { ${keys} }`, nodes }));
    return readClusterFile(file);
  };
  const world = new SimWorld((await write(firstKeys)).cluster, new VirtualClock());
  const plans: PlannedCluster['plan'][] = [];
  const apply = async (keys: string, source: SourceWish = { source: 'upstream' }) => {
    const [loaded, said] = [await write(keys), [] as string[]];
    const { planned, records } = await carryOut(world, async ({ fleet }) => {
      const purpose = { kind: 'run', consents: { allowed: [], ask: async () => true } } as const;
      const onProgress = asLines((line) => said.push(line));
      const context = { fleet, source, purpose, onProgress, signal: never(), mode: firstMode(loaded) };
      const { last, withNewLock } = await lockedSources(loaded, context);
      const made = withNewLock(await drive(world, planWithSources(loaded, { last }, context)));
      if (made.newLock !== undefined) await writeLock(lockFile, made.newLock.lock);
      return made;
    });
    plans.push(planned.plan);
    return {
      steps: planned.plan.steps.map(({ id }) => id).filter((id) => !/^cluster\/(authors|end-rollout)/.test(id)),
      errors: records.flatMap((record) => (record.type === 'step.failed' ? record.message : [])),
      notices: said.filter((line) => /^notice: .*spec.containerd/.test(line)),
    };
  };
  expect((await apply(firstKeys)).errors).toEqual([]);
  return {
    ...{ folder, file, lockFile, world, write, apply, plans },
    versions: (name: string) => [...world.machines.values()].map((machine) => versionOn(machine, name)),
    locked: async () => runtimeIn((await readLock(file))!.lock!.artifacts),
  };
}

const NOTHING = { steps: [], errors: [], notices: [] };
const quietly = { signal: never(), onProgress: () => undefined };

it('the file moves the nodes and the lock to other patch releases, and back', async () => {
  const { apply, versions, locked, file } = await clusterWith('');
  const before = await readLock(file);
  expect(await apply(keysOf(NEW))).toEqual({ ...NOTHING, steps: ['w-1/prepare', 'cp-1/prepare', 'w-2/prepare'] });
  expect(new Set([...versions('ctr'), ...versions('runc')])).toEqual(new Set(['2.3.99+static', '1.4.99']));
  expect([await apply(keysOf(NEW)), await apply(''), await locked()]).toEqual([NOTHING, NOTHING, NEW]);
  await apply(keysOf(USUAL));
  expect([new Set(versions('runc')), await readLock(file)]).toEqual([new Set([USUAL.runc]), before]);
});

it('a release with which no pod starts stops at one worker, and goes back there', async () => {
  const { apply, versions, world } = await clusterWith('');
  world.obstacleToPods = (machine) => (versionOn(machine, 'runc') === NEW.runc ? 'no sandbox' : undefined);
  const { errors } = await apply(`runcVersion: ${NEW.runc}`);
  expect(errors).toEqual(['containerd.runcVersion: no new pod starts on w-1 after the change']);
  expect(new Set(versions('runc'))).toEqual(new Set([USUAL.runc]));
  expect((await apply('')).notices).toEqual([expect.stringContaining(`runc is updated to ${NEW.runc}. To keep`)]);
  expect(await apply(`runcVersion: ${USUAL.runc}`)).toMatchObject({ errors: [], notices: [] });
});

it('releases behind the defaults stay and get notices, with and without a lock', async () => {
  const { apply, locked, lockFile } = await clusterWith(keysOf(OLD));
  const notices = [
    expect.stringContaining(
      'containerd 2.3.1 lacks the fixes for CVE-2026-53488, CVE-2026-95839. Set spec.containerd.version: 2.3.',
    ),
    expect.stringContaining('runc 1.4.1 lacks the fix for CVE-2026-119101. Set spec.containerd.runcVersion: 1.4.'),
  ];
  expect(await apply('')).toEqual({ ...NOTHING, notices });
  rmSync(lockFile);
  expect([await apply(''), await locked()]).toEqual([{ ...NOTHING, notices }, OLD]);
});

it('a cluster with an earlier flannel keeps it, with and without a lock, until the lock is updated', async () => {
  const { apply, lockFile, folder, file, plans } = await clusterWith('', true);
  const lock = readFileSync(lockFile, 'utf8');
  expect(lock).not.toContain('+flannel');
  useDigests(folder, () => true);
  expect(await apply('')).toEqual(NOTHING);
  for (const path of [lockFile, join(folder, 'cache')]) rmSync(path, { recursive: true });
  expect([await apply(''), readFileSync(lockFile, 'utf8')]).toEqual([NOTHING, lock]);
  await lockArtifacts({ file, isUpdate: true, source: { source: 'upstream' } }, quietly);
  expect(readFileSync(lockFile, 'utf8')).toContain(`+flannel-${components.flannel}`);
  const images = ['cp-1/images', 'w-1/images', 'w-2/images'];
  expect((await apply('')).steps).toEqual([...images, 'cluster/network', 'cluster/ready']);
  const { needs } = plans.at(-1)!.steps.find(({ id }) => id === 'cluster/network')!;
  expect(needs.map(({ step }) => step)).toEqual(expect.arrayContaining(images));
  expect(await apply('')).toEqual(NOTHING);
});

it("an administrator's newer patch release stays on its node, until the file lowers it", async () => {
  const { apply, versions, world, lockFile } = await clusterWith('');
  for (const [node, version] of Object.entries({ 'cp-1': '1.4.50', 'w-1': '1.4.0', 'w-2': '1.9.0' }))
    world.machine(node).write(programPath('runc'), version);
  rmSync(lockFile);
  expect((await apply('')).notices).toEqual([expect.stringContaining('cp-1: runc is newer')]);
  expect(versions('runc')).toEqual(['1.4.50', USUAL.runc, USUAL.runc]);
  expect(await apply(keysOf(USUAL))).toEqual({ ...NOTHING, steps: ['cp-1/prepare'] });
});

it('a newer containerd keeps its shim, and gets a lost ctr', async () => {
  const { apply, versions, world } = await clusterWith('');
  const kept = ['containerd', 'containerd-shim-runc-v2'];
  for (const name of kept) world.machine('cp-1').write(programPath(name), '2.3.50');
  world.machine('cp-1').remove(programPath('ctr'));
  await apply('');
  expect([...kept, 'ctr'].map((name) => versions(name)[0])).toEqual(['2.3.50', '2.3.50', `${USUAL.containerd}+static`]);
});

it('a runc that hides the named one gets a notice', async () => {
  const { apply, world } = await clusterWith('');
  world.machine('w-2').write(PREFERRED_RUNC, '1.1.0');
  expect((await apply(keysOf(USUAL))).notices).toEqual([expect.stringContaining(`w-2: ${PREFERRED_RUNC} hides`)]);
});

it('a bundle has the releases of its file, and one without them is rejected', async () => {
  const { apply, write, locked, file, folder } = await clusterWith('');
  const source = { source: 'bundle', directory: join(folder, 'bundle') } as const;
  const choice = { file, directory: source.directory, isLinked: true, isCompressed: false, withPackages: false };
  await bundleArtifacts(choice, quietly);
  await expect(apply(keysOf(NEW), source)).rejects.toThrow('lacks containerd 2.3.99');
  await bundleArtifacts(choice, quietly);
  await expect(apply('', source)).rejects.toMatchObject({ code: 'lock-unfit' });
  expect([(await apply(keysOf(NEW), source)).errors, await locked()]).toEqual([[], NEW]);
  await write(keysOf(OLD));
  await lockArtifacts({ file, isUpdate: false }, quietly);
  expect(await locked()).toEqual(OLD);
});

it('a named release needs a proof, and the digest in the lock', async () => {
  const { apply, file, lockFile } = await clusterWith(keysOf(NEW));
  server.files.set(runcAt('1.4.77'), Buffer.from('only the mirror vouches for it'));
  await expect(apply('runcVersion: 1.4.77')).rejects.toMatchObject({
    hint: expect.stringContaining('--allow digest='),
  });
  const { sha256 } = (await readLock(file))!.lock!.artifacts.find(({ name }) => name === 'runc')!;
  writeFileSync(lockFile, readFileSync(lockFile, 'utf8').replace(sha256, '0'.repeat(64)));
  await expect(apply(keysOf(NEW))).rejects.toMatchObject({ code: 'lock-unfit' });
});
