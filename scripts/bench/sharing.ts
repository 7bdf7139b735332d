import { anyClusterArtifacts } from '../../src/artifacts/artifact.ts';
import { cacheRoot } from '../../src/artifacts/cache-root.ts';
import { listGraph } from '../../src/artifacts/inspect-artifacts.ts';
import { makerGraph, releaseFrom } from '../../src/artifacts/maker.ts';
import { packedArtifacts } from '../../src/artifacts/packed-artifacts.ts';
import { defaultVersion, findRelease } from '../../src/catalogue/catalogue.ts';
import { VirtualClock } from '../../src/engine/virtual-clock.ts';
import { applyOn, artifactsOf, loadedOf } from '../../src/sim/deployment.ts';
import { SimWorld } from '../../src/sim/sim-world.ts';
import { clusterOf } from './large-cluster.ts';

const CONTROL_PLANES = 3;
const WORKERS = [1, 10, 50];

/** What a simulated workstation sent: requests in bytes, and files by the digests that simulations give them. */
interface Sent {
  readonly requestBytes: number;
  readonly files: readonly string[];
}

interface Figures {
  readonly sentMB: number;
  readonly filesMB: number;
  readonly uploads: number;
}

/**
 * Counts the bytes that leave the workstation during a deployment: scripts, requests, and the compressed files, once
 * for each time that one is sent. The nodes are simulated, and the files have their real sizes.
 * `make soak` measures a deployment on lab machines over a limited line.
 */
export async function measureSharing(): Promise<{ readonly sent: Readonly<Record<string, Figures>> }> {
  const runs: (readonly [nodes: string, sent: Sent])[] = [];
  for (const workers of WORKERS) runs.push([`${CONTROL_PLANES}+${workers}`, await deploy(workers)]);
  const sizes = await packedSizes(new Set(runs.flatMap(([, { files }]) => files)));
  const figures = runs.map(([nodes, { requestBytes, files }]): readonly [string, Figures] => {
    const fileBytes = files.reduce((sum, file) => sum + (sizes.get(file) ?? 0), 0);
    return [nodes, { sentMB: inMB(fileBytes + requestBytes), filesMB: inMB(fileBytes), uploads: files.length }];
  });
  return { sent: Object.fromEntries<Figures>(figures) };
}

const inMB = (bytes: number): number => Math.round(bytes / 100_000) / 10;

async function deploy(workers: number): Promise<Sent> {
  const cluster = clusterOf(CONTROL_PLANES + workers);
  const world = new SimWorld(cluster, new VirtualClock());
  const { outcome } = await applyOn(world, loadedOf(cluster));
  if (outcome?.result !== 'succeeded')
    throw new Error(`the deployment of ${CONTROL_PLANES}+${workers} nodes ended with ${outcome?.result ?? 'nothing'}`);
  return { requestBytes: outcome.traffic.reduce((sum, { bytesSent }) => sum + bytesSent, 0), files: world.uploads };
}

async function packedSizes(wanted: ReadonlySet<string>): Promise<ReadonlyMap<string, number>> {
  const release = findRelease(defaultVersion);
  if (release === undefined) throw new Error(`no release ${defaultVersion}`);
  const packing = packedArtifacts({
    root: cacheRoot(),
    signal: new AbortController().signal,
    onWarning: (line) => console.error(line),
  });
  const states = await listGraph(makerGraph('go', releaseFrom('go', release)), anyClusterArtifacts);
  const simulated = [...artifactsOf(release).values()];
  const sizes = [...wanted].map(async (digest) => {
    const name = simulated.find(({ sha256 }) => sha256 === digest)?.name;
    if (name === undefined) throw new Error(`the simulation sent a file that is no artifact: ${digest}`);
    const artifact = states.find((state) => state.name === name)?.artifact;
    if (artifact === undefined)
      throw new Error(`the cache has no ${name}: run kubewright artifacts ensure --source go`);
    return [
      digest,
      ((await packing.images(artifact)) ?? (await packing.packed(artifact)))?.sizeBytes ?? artifact.sizeBytes,
    ] as const;
  });
  return new Map(await Promise.all(sizes));
}
