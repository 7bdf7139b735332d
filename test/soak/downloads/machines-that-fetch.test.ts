import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { gatewayOf } from '../../../src/lab/lab-addresses.ts';
import { audited } from '../../lab-support/audit.ts';
import { kubewright, type Ended } from '../../lab-support/kubewright.ts';
import { askEach, read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { PULL_LAB, clearLab, raiseLab, writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';
import { startMirror, type UpstreamMirror } from '../../lab-support/upstream-mirror.ts';

/**
 * A program or an image of a control plane has tens of megabytes.
 * Everything else that is sent to a machine has only a few.
 */
const MOST_SENT_MB = 5;
const SENT = /^(?:cp|w)-\d+ +\d+ +([\d.]+) ([kM])B/gm;
/**
 * The mirror redirects to a storage server that has the same address and rejects tokens. containerd drops its token
 * only if the name of the host changes.
 */
const REGISTRY = 'registry.example.internal';

/**
 * Machines download programs and images themselves, from a mirror with upstream's layout.
 * The workstation has a separate cache, so that it does not use files that were built here.
 */
describe('machines that fetch', () => {
  const directory = scratchDirectory();
  const clusterFile = join(directory, 'cluster.yaml');
  let machines: readonly Machine[] = [];
  let mirror: UpstreamMirror;
  const servers: { close(): void }[] = [];
  let applied: Ended;
  const run = (...words: readonly string[]): Promise<Ended> =>
    kubewright([...words, '-f', clusterFile], {
      env: {
        KUBEWRIGHT_CACHE: join(directory, 'cache'),
        KUBEWRIGHT_UPSTREAM_MIRROR: mirror.url,
        KUBEWRIGHT_UPSTREAM_DIGESTS: mirror.digests,
      },
    });

  beforeAll(async () => {
    await clearLab(PULL_LAB);
    machines = await raiseLab(PULL_LAB);
    const shelf = join(directory, 'mirror');
    mkdirSync(shelf);
    servers.push((mirror = await startMirror(release(defaultVersion), gatewayOf(PULL_LAB.subnet), shelf)));
    const { hostname, port } = new URL(mirror.url);
    await askEach(machines, (machine) => read(machine, `echo '${hostname} ${REGISTRY}' >> /etc/hosts`));
    const at = (host: string): object => ({ mirrors: [`http://${REGISTRY}:${port}/${host}/v2`] });
    const registries = {
      'registry.k8s.io': at('registry.k8s.io'),
      'ghcr.io': at('ghcr.io'),
      'docker.io': at('docker.io'),
    };
    await writeClusterFile(
      PULL_LAB.name,
      clusterFile,
      {},
      { distribution: { mode: 'pull', mirror: mirror.url }, registries },
    );
    applied = await run('apply', '--yes', '--no-verify', '--stats', '--source', 'upstream');
  });

  afterAll(async () => {
    await clearLab(PULL_LAB);
    for (const server of servers) server.close();
  });

  it('make a cluster that is verified and audited', async () => {
    expect(applied.exitCode, `${applied.stdout.slice(-3000)}\n${applied.stderr}`).toBe(0);
    console.log(`apply of machines that fetch, with all that the operator fetches: ${applied.seconds.toFixed(1)} s`);
    const verified = await run('verify');
    expect(verified.exitCode, `${verified.stdout}\n${verified.stderr}`).toBe(0);
    expect((await audited(['-f', clusterFile])).codes).toEqual([]);
  });

  it('have got programs and images from the mirror, and next to nothing from the operator', () => {
    for (const { name, address, role } of machines) {
      const paths = mirror.served.filter(({ from }) => from === address).map(({ path }) => path);
      expect(paths, name).toEqual(
        expect.arrayContaining([
          expect.stringMatching(/\/kubelet$/),
          expect.stringMatching(/^\/registry\.k8s\.io\/v2\/kube-proxy\/blobs\//),
          expect.stringMatching(/^\/ghcr\.io\//),
        ]),
      );
      expect(
        paths.some((path) => /kube-apiserver\/blobs/.test(path)),
        name,
      ).toBe(role === 'control-plane');
      expect(
        paths.filter((path) => path.endsWith('/kubelet')),
        name,
      ).toHaveLength(1);
    }
    const sent = [...applied.stdout.matchAll(SENT)].map(
      ([, amount, unit]) => Number(amount) * (unit === 'k' ? 0.001 : 1),
    );
    expect(sent).toHaveLength(machines.length);
    expect(Math.max(...sent)).toBeLessThan(MOST_SENT_MB);
  });

  it('have nothing left to do, by the lock file with the same source', async () => {
    const { stdout } = await run('plan', '-o', 'json');
    expect((JSON.parse(stdout) as { readonly steps: readonly unknown[] }).steps).toEqual([]);
  });
});
