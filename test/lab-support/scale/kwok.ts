import { basename, join } from 'node:path';
import { ensureArtifacts } from '../../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { ADMIN_CONF } from '../../../src/facts/kubernetes-paths.ts';
import { serveAsControlPlane } from '../../artifacts/local-control-plane.ts';
import type { LocalPrograms } from '../../artifacts/local-programs.ts';
import { ensureGoTool } from '../go-tool.ts';

/** The label of a Node without a kubelet. */
export const DOWN = 'down';
/** The defaults would need an hour to fill a large cluster. */
export const FAST = { 'kube-api-qps': 500, 'kube-api-burst': 500 };

/** kwok's own rules, by which nodes and pods get ready, and deleted pods end. */
const STAGES = ['node/fast/node-initialize.yaml', 'pod/fast/pod-ready.yaml', 'pod/fast/pod-delete.yaml'];

/** kwok stands in for all kubelets. It is built from source, and stays in the cache. */
async function ensureKwok(signal: AbortSignal): Promise<{ program: string; stages: readonly string[] }> {
  const keeps = STAGES.map((stage) => `kustomize/stage/${stage}`);
  const entry = await ensureGoTool(
    { module: 'sigs.k8s.io/kwok', version: 'v0.8.0', command: 'cmd/kwok', keeps },
    signal,
  );
  return { program: join(entry, 'kwok'), stages: STAGES.map((stage) => join(entry, basename(stage))) };
}

/** Starts etcd, an API server with these flags, the scheduler and kwok. */
export async function serveWithKwok(
  local: LocalPrograms,
  flags: Record<string, string>,
  signal: AbortSignal,
): Promise<void> {
  const kwok = await ensureKwok(signal);
  const made = await ensureArtifacts(release(defaultVersion), ['kube-scheduler'], { signal });
  await serveAsControlPlane(local, flags);
  const kubeconfig = `--kubeconfig=${local.root.at(ADMIN_CONF)}`;
  const fast = Object.entries(FAST).map(([flag, value]) => `--${flag}=${value}`);
  local.daemons.start(made.get('kube-scheduler')!.path, [
    kubeconfig,
    '--secure-port=0',
    '--leader-elect=false',
    ...fast,
  ]);
  local.daemons.start(kwok.program, [
    ...[
      kubeconfig,
      `--manage-nodes-with-label-selector=!${DOWN}`,
      '--node-lease-duration-seconds=200',
      '--cidr=10.128.0.0/9',
      '-v=WARN',
    ],
    ...kwok.stages.map((stage) => `--config=${stage}`),
  ]);
}
