import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { compareWith } from '../../scripts/catalogue/minor-entry.ts';
import { PREVIEW } from '../../src/app/consents/consents.ts';
import { planCluster } from '../../src/app/deploy/plan-cluster.ts';
import { firstMode } from '../../src/app/deploy/plan-mode.ts';
import { refuseUnfitRelease } from '../../src/app/deploy/refuse-unfit-release.ts';
import { sourceAtHand } from '../../src/app/releases/artifact-source.ts';
import { askRelease } from '../../src/app/releases/ask-release.ts';
import { rejectedGates } from '../../src/app/releases/rejected-gates.ts';
import {
  ASKED_ARTIFACTS,
  askProgram,
  openPrograms,
  whyInvalid,
  type AskedProgram,
  type ReleasePrograms,
} from '../../src/app/releases/release-programs.ts';
import { nativeArchitecture } from '../../src/artifacts/architecture.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, minorOf, release } from '../../src/catalogue/catalogue.ts';
import type { Minor } from '../../src/catalogue/release.ts';
import { withNextMinor } from '../../src/catalogue/with-next-minor.ts';
import { VirtualClock } from '../../src/engine/virtual-clock.ts';
import { changedSettings } from '../../src/model/known-settings.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { applyOn, loadedOf, never, planOn } from '../../src/sim/deployment.ts';
import { copyWorld } from '../../src/sim/grow-world.ts';
import { SimOperator } from '../../src/sim/sim-operator.ts';
import { SimWorld } from '../../src/sim/sim-world.ts';
import { loadCluster } from '../../src/spec/load-cluster.ts';
import { clusterText, loadOptions } from '../../src/spec/testing/cluster-texts.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';

const signal = never();
const real = release(defaultVersion);
const scratch = scratchDirectory();
/** The minor version before the real one, with settings that the real programs do not have. */
const before: Minor = {
  ...minorOf('1.35.0')!,
  settings: changedSettings(real.settings, {
    flags: { 'kube-scheduler': { added: ['gone'], removed: ['profiling'] } },
    fields: { KubeletConfiguration: { added: { 'crashLoopBackOff.gone': 'boolean' }, removed: [] } },
  }),
};

let programs: ReleasePrograms & AsyncDisposable;
beforeAll(async () => {
  programs = await openPrograms(real, await ensureArtifacts(real, ASKED_ARTIFACTS, { signal }), signal);
});
afterAll(() => programs[Symbol.asyncDispose]());

/** The real programs, but one of them runs in a script. `$real` is its path. */
async function wrapped(name: AskedProgram, script: string): Promise<ReleasePrograms> {
  const path = join(scratch, name);
  writeFileSync(path, `#!/bin/sh\nreal='${await programs.pathOf(name)}'\n${script}\n`);
  chmodSync(path, 0o755);
  return { ...programs, pathOf: async (each) => (each === name ? path : programs.pathOf(each)) };
}

describe('feature gates', () => {
  it('are rejected if they are gone or locked, but not if the help only omits them', async () => {
    expect((await askProgram(programs, 'kubelet', ['--help'])).stdout).not.toContain('NodeSwap=');
    const lines = await rejectedGates(programs, [
      { program: 'kubelet', gate: 'NodeSwap=true' },
      { program: 'kube-apiserver', gate: 'kube:NodeSwap=false', emulated: '1.33' },
      { program: 'etcd', gate: 'InitialCorruptCheck=true' },
      { program: 'kubeadm', gate: 'RootlessControlPlane=false' },
      { program: 'kubelet', gate: 'NodeSwap=false' },
      ...(['kube-proxy', 'kube-scheduler', 'etcd', 'kubeadm'] as const).map((program) => ({
        program,
        gate: 'Gone=true',
      })),
    ]);
    expect(lines).toEqual([
      expect.stringMatching(/^kubelet has the feature gate NodeSwap=false: .*locked/),
      ...['kube-proxy', 'kube-scheduler', 'etcd', 'kubeadm'].map(
        (name) => expect.stringMatching(`^${name} .*: .*Gone`) as unknown,
      ),
    ]);
  });

  it('that need each other are judged together', async () => {
    const judged = (...gates: string[]) =>
      rejectedGates(
        programs,
        gates.map((gate) => ({ program: 'kube-scheduler', gate })),
      );
    expect(await judged('GangScheduling=true', 'GenericWorkload=true')).toEqual([]);
    expect(await judged('GangScheduling=true', 'GenericWorkload=true', 'Gone=true')).toHaveLength(1);
    expect(await judged('GangScheduling=true')).toEqual([expect.stringContaining('GenericWorkload')]);
  });

  it.each(['kubelet', 'kube-proxy'] as const)('of %s are those of the controller manager', async (name) => {
    const made = await ensureArtifacts(real, [name, 'kube-controller-manager'], { signal });
    const [own, ofManager] = await Promise.all(
      [...made.values()].map(async ({ path }) => (await runProgram(path, ['--help'])).stdout.match(/\w+=true\|false/g)),
    );
    expect(own?.length).toBeGreaterThan(100);
    expect(own).toEqual(ofManager);
  });

  it('get no verdict from a program that accepts every gate', async () => {
    const lax = await wrapped('kube-scheduler', '"$real" --version');
    await expect(rejectedGates(lax, [{ program: 'kube-scheduler', gate: 'Gone=true' }])).rejects.toThrow(
      'does not say',
    );
  });
});

describe('the answers of a release', () => {
  it('show other formats and images', async () => {
    const other = await wrapped(
      'kubeadm',
      `"$real" "$@" | sed 's|k8s.io/v1beta4|k8s.io/v1|; s|/kube-proxy:|/kube-new:|'`,
    );
    expect((await askRelease(other, real)).misfits).toEqual([
      expect.stringContaining('kubeadm.k8s.io/v1 for its ClusterConfiguration'),
      expect.stringContaining('the image registry.k8s.io/kube-new:'),
    ]);
  });

  it('are not guessed from a help with another layout', async () => {
    const other = await wrapped('kube-apiserver', `"$real" "$@" | sed 's/^ *//'`);
    await expect(askRelease(other, real)).rejects.toThrow('kube-apiserver --help');
  });

  it('give the entry of the catalogue, and the differences from another one', async () => {
    expect(await compareWith(minorOf(defaultVersion)!, programs, real)).toEqual({
      changes: { flags: {}, fields: {} },
      toJudge: [],
    });
    expect(await compareWith(before, programs, real)).toEqual({
      changes: {
        flags: { 'kube-scheduler': { added: ['profiling'], removed: ['gone'] } },
        fields: { KubeletConfiguration: { added: {}, removed: ['crashLoopBackOff.gone'] } },
      },
      toJudge: [expect.stringContaining('kube-scheduler --profiling is new')],
    });
  });

  it('accept the field that allows a release candidate', async () => {
    const upgrade = (apply: object) => ({ apiVersion: 'kubeadm.k8s.io/v1beta4', kind: 'UpgradeConfiguration', apply });
    expect(await whyInvalid(programs, {}, upgrade({ allowRCUpgrades: true }))).toBeUndefined();
    expect(await whyInvalid(programs, {}, upgrade({ allowRcUpgrades: true }))).toContain('unknown field');
  });
});

/** A cluster file as a kubewright reads it whose newest minor version is `newest`. */
function loadedWith(newest: Minor, spec: string, version: string = defaultVersion) {
  const result = loadCluster(clusterText({ version, spec }), 'cluster.yaml', { ...loadOptions, minors: [newest] });
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  const minor = withNextMinor([newest]).find((each) => version.startsWith(each.minor))!;
  return { ...loadedOf(result.cluster), path: join(scratch, 'cluster.yaml'), minor };
}

// Simulated machines have amd64.
describe.runIf(nativeArchitecture() === 'amd64')('a plan', () => {
  function plan(loaded: ReturnType<typeof loadedWith>, world = new SimWorld(loaded.cluster, new VirtualClock())) {
    const context = { fleet: new SimOperator(world).fleet, signal, onProgress: () => undefined, purpose: PREVIEW };
    return planCluster(loaded, { ...context, mode: firstMode(loaded), source: { source: 'go' } });
  }

  it('for the next minor version passes with the defaults', async () => {
    expect((await plan(loadedWith(before, ''))).consentsNeeded).toEqual([{ code: 'next-minor', node: real.minor }]);
  });

  it('for the next minor version names every flag, field and gate that has gone', async () => {
    const spec = `controlPlane: { scheduler: { extraArgs: { gone: x } } }
kubelet: { config: { crashLoopBackOff: { gone: true } } }
kubeProxy: { config: { featureGates: { Gone: true } } }`;
    await expect(plan(loadedWith(before, spec))).rejects.toMatchObject({
      code: 'refused',
      details: [
        'kube-scheduler no longer has the flag --gone',
        expect.stringContaining('unknown field "crashLoopBackOff.gone"'),
        expect.stringContaining('kube-proxy has the feature gate Gone=true'),
      ],
    });
  });

  it('rejects the upgrade to a known version that has lost a gate', async () => {
    const spec = 'kubelet: { config: { featureGates: { SizeMemoryBackedVolumes: true, NodeSwap: true } } }';
    const [old, wanted] = [loadedWith(before, spec, '1.35.12'), loadedWith(minorOf(defaultVersion)!, spec)];
    const world = new SimWorld(old.cluster, new VirtualClock());
    await applyOn(world, old);
    await expect(plan(wanted, copyWorld(world, wanted.cluster))).rejects.toMatchObject({
      details: [expect.stringContaining('kubelet has the feature gate SizeMemoryBackedVolumes=true')],
    });
  });

  it('without programs for the workstation only stops the way into the next minor version', async () => {
    const loaded = loadedWith(before, 'kubelet: { config: { featureGates: { Gone: true } } }');
    const { snapshot } = await planOn(new SimWorld(loaded.cluster, new VirtualClock()), loaded);
    const source = { ...sourceAtHand(real, new Map()), architectures: ['arm64'] as const };
    const said: string[] = [];
    const judge = (minor: Minor) =>
      refuseUnfitRelease({ minor, seen: { cluster: loaded.cluster, snapshot }, changes: [] }, source, {
        signal,
        onProgress: (line) => said.push(line),
      });
    await expect(judge(loaded.minor)).rejects.toMatchObject({ hint: expect.stringContaining('on Linux with arm64') });
    await judge(minorOf(defaultVersion)!);
    expect(said).toEqual([expect.stringMatching(/^not checked: feature gates/)]);
  });
});
