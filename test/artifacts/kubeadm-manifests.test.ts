import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { contextOf } from '../../src/model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, controlPlaneComponents } from '../../src/model/control-plane-components.ts';
import { ALL_FEATURES } from '../../src/model/features.ts';
import { KUBEADM_API, clusterConfiguration } from '../../src/planners/documents/kubeadm-shared.ts';
import { volumesOf } from '../../src/planners/documents/default-flags.ts';
import { nodeText, sharedText } from '../../src/planners/documents/shared-text.ts';
import { wantedCommand } from '../../src/planners/settings/static-pod-command.ts';
import { changedManifest, commandIn } from '../../src/planners/settings/static-pod-manifest.ts';
import { clusterOf, plainEntry } from '../../src/planners/testing/any-cluster.ts';
import { runProgram } from '../../src/process/run-program.ts';

const files = {
  authorization:
    '{ apiVersion: apiserver.config.k8s.io/v1, kind: AuthorizationConfiguration, ' +
    'authorizers: [{ type: Node }, { type: RBAC }] }',
  scheduler: 'apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration',
};

describe.each([{}, { files }])('with the settings %j', (settings) => {
  const directory = mkdtempSync(join(tmpdir(), 'kubewright-manifests-'));
  const cluster = clusterOf({
    ...plainEntry,
    ...settings,
    extraArgs: { 'event-ttl': '2h' },
    scheduler: { extraArgs: { 'kube-api-qps': '60' } },
  });
  const context = contextOf(cluster, cluster.nodes[0]!);
  const address = context.node.address.openFor(context.node.name);

  /** The manifests that the real kubeadm writes for a control plane, in a directory of this test. */
  beforeAll(async () => {
    const artifacts = await ensureArtifacts(release(defaultVersion), ['kubeadm'], {
      signal: new AbortController().signal,
    });
    const nodeRegistration = { name: context.node.name, criSocket: 'unix:///run/containerd/containerd.sock' };
    const init = {
      apiVersion: KUBEADM_API,
      kind: 'InitConfiguration',
      localAPIEndpoint: { advertiseAddress: address, bindPort: 6443 },
      nodeRegistration,
    };
    const config = join(directory, 'kubeadm.yaml');
    writeFileSync(config, `${nodeText(init)}---\n${sharedText(clusterConfiguration(cluster.wide, ALL_FEATURES))}`);
    for (const phase of [
      ['control-plane', 'all'],
      ['etcd', 'local'],
    ])
      await runProgram(
        artifacts.get('kubeadm')?.path ?? 'kubeadm',
        ['init', 'phase', ...phase, '--dry-run', '--config', config],
        { env: { KUBEADM_INIT_DRYRUN_DIR: directory } },
      );
  });

  afterAll(() => rmSync(directory, { recursive: true }));

  it.each(controlPlaneComponents)(
    'what kubeadm writes for %s is what a running control plane is compared with',
    (component) => {
      const program = CONTROL_PLANE_PROGRAMS[component];
      const text = readFileSync(join(directory, `${program}.yaml`), 'utf8');
      const found = commandIn(text, program) ?? [];
      const command = wantedCommand(component, context, { found, defaults: ALL_FEATURES });
      expect([...found].sort()).toEqual([...command].sort());
      expect(
        changedManifest(text, { component, command, volumes: volumesOf(component, cluster.wide, ALL_FEATURES) }),
      ).toBeUndefined();
    },
  );
});
