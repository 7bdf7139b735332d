import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { bareHost } from '../../src/facts/bare-host.ts';
import { holdsCredential } from '../../src/facts/machine/credentials.ts';
import { contextOf, podSettingsOf } from '../../src/model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, controlPlaneComponents } from '../../src/model/control-plane-components.ts';
import { ALL_FEATURES } from '../../src/model/features.ts';
import { phaseConfiguration } from '../../src/planners/documents/kubeadm-node.ts';
import { clusterConfiguration } from '../../src/planners/documents/kubeadm-shared.ts';
import { patchFiles } from '../../src/planners/documents/patches.ts';
import { withPodSettings } from '../../src/planners/documents/pod-settings.ts';
import { nodeText, sharedText } from '../../src/planners/documents/shared-text.ts';
import { clusterOf, plainEntry } from '../../src/planners/testing/any-cluster.ts';
import { runProgram } from '../../src/process/run-program.ts';

// Amounts that kubeadm spells differently, and texts that YAML 1.1 takes for something else.
const settings = {
  extraArgs: {},
  resources: { requests: { cpu: 0.5 }, limits: { cpu: '2000m', memory: '1.5Gi' } },
  env: { GOGC: 50, SWITCH: 'on', OCTAL: '0644', TIME: '12:30:45', NO_PROXY: '10.0.0.0/24,.svc', TEXT: 'a: b # ä' },
};
const cluster = clusterOf({
  ...plainEntry,
  ...{ apiServer: settings, controllerManager: settings, scheduler: settings },
  etcd: { ...settings, resources: { requests: { memory: 2_000_000_000 } } },
});
const context = contextOf(cluster, cluster.nodes[0]!);
const directory = mkdtempSync(join(tmpdir(), 'kubewright-pod-settings-'));

beforeAll(async () => {
  const artifacts = await ensureArtifacts(release(defaultVersion), ['kubeadm'], {
    signal: new AbortController().signal,
  });
  const traits = bareHost('cp-1');
  for (const name of ['plain', 'patched']) {
    const [patches, config] = [join(directory, name, 'patches'), join(directory, name, 'kubeadm.yaml')];
    mkdirSync(patches, { recursive: true });
    for (const { path, text } of name === 'plain' ? [] : patchFiles(context, traits))
      writeFileSync(join(patches, basename(path)), text);
    const own = { ...phaseConfiguration(context, traits), patches: { directory: patches } };
    writeFileSync(config, `${nodeText(own)}---\n${sharedText(clusterConfiguration(cluster.wide, ALL_FEATURES))}`);
    for (const phase of ['control-plane all', 'etcd local'])
      await runProgram(
        artifacts.get('kubeadm')?.path ?? 'kubeadm',
        ['init', 'phase', ...phase.split(' '), '--dry-run', '--config', config],
        { env: { KUBEADM_INIT_DRYRUN_DIR: join(directory, name) } },
      );
  }
});

afterAll(() => rmSync(directory, { recursive: true }));

it.each(controlPlaneComponents)('kubeadm and a change of a running %s give the same pod', (component) => {
  const textIn = (name: string): string =>
    readFileSync(join(directory, name, `${CONTROL_PLANE_PROGRAMS[component]}.yaml`), 'utf8');
  const [plain, patched, wanted] = [textIn('plain'), textIn('patched'), podSettingsOf(context.node, component)];
  const asGoReads = (text: string): unknown => parse(text, { version: '1.1' });
  expect(asGoReads(patched)).toHaveProperty('spec.containers.0.env.0', { name: 'GOGC', value: '50' });
  expect(withPodSettings(patched, component, wanted)).toBe(patched);
  expect(asGoReads(withPodSettings(plain, component, wanted))).toEqual(asGoReads(patched));
  expect(withPodSettings(patched, component, {})).toBe(plain);
  expect(holdsCredential(patched)).toBe(false);
});
