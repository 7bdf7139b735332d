import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { components, recentComponents } from '../../../src/catalogue/components.ts';
import type { PlanJson } from '../../../src/contract/plan.ts';
import { beyondProtections } from '../../../src/operations/adopt/testing/first-apply.ts';
import { audited, findingsOf } from '../../lab-support/audit.ts';
import { checkOutRelease } from '../../lab-support/earlier-release.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwraised', subnet: '10.88.197.0/24', controlPlanes: 1, workers: 1 };
const NEXT_MINORS = { containerd: '2.4.3', runc: '1.5.4' };
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const RUNTIME = "crictl version | sed -n 's/^RuntimeVersion: *v//p'; runc --version | sed -n 's/^runc version //p'";

/** Each test continues with the cluster of the test before. */
describe('a cluster and a bundle that kubewright 0.5.0 made', () => {
  const directory = scratchDirectory();
  const [file, lock] = [join(directory, 'cluster.yaml'), join(directory, 'cluster.lock')];
  const bundle = join(directory, 'bundle');
  let machines: readonly Machine[] = [];

  const run = (...words: readonly string[]) => mustKubewright([...words, '-f', file]);
  /** Returns the notices of a plan that changes no version. */
  const noticesOfPlan = async (...words: readonly string[]): Promise<string> => {
    expect(beyondProtections(JSON.parse((await run('plan', '-o', 'json', ...words)).stdout) as PlanJson)).toEqual([]);
    return (await run('plan', ...words)).stderr;
  };
  const runtimes = async (): Promise<readonly string[]> => [
    ...new Set(await Promise.all(machines.map((machine) => read(machine, RUNTIME)))),
  ];
  const printed = ({ containerd, runc }: typeof NEXT_MINORS): readonly string[] => [`${containerd}\n${runc}\n`];
  const flannels = (): Promise<string> =>
    read(machines[0]!, `${KUBECTL} -n kube-flannel get pods -o 'jsonpath={.items[*].spec.containers[0].image}'`);
  const flannelsAt = (version: string): string =>
    machines.map(() => `ghcr.io/flannel-io/flannel:v${version}`).join(' ');
  const name = async (versions: typeof NEXT_MINORS | undefined): Promise<void> => {
    const document = parseDocument(await readFile(file, 'utf8'));
    if (versions === undefined) document.deleteIn(['spec', 'containerd']);
    else document.setIn(['spec', 'containerd'], { version: versions.containerd, runcVersion: versions.runc });
    await writeFile(file, String(document));
  };

  beforeAll(async () => {
    await clearLab(LAB);
    machines = await raiseLab(LAB);
    const old = await checkOutRelease('0.5.0', join(directory, 'old'));
    try {
      await writeFile(file, await old.run('lab', 'cluster-file', '--name', LAB.name));
      await old.run('apply', '-f', file, '--yes', '--no-verify', '--source', 'go');
      await old.run('artifacts', 'bundle', '-f', file, '--out', bundle, '--link', '--source', 'go');
    } finally {
      await old.remove();
    }
  });
  afterAll(() => clearLab(LAB));

  it('plans only the protections, with the lines that bring the security fixes', async () => {
    const stderr = await noticesOfPlan();
    expect(stderr).toMatch(/notice: containerd 2\.3\.6 lacks the fix.* Set spec.containerd.version: /);
    expect(stderr).toMatch(/notice: etcd 3\.6\.8 lacks the fix.* Set spec.controlPlane.etcd.version: /);
    expect(stderr).toMatch(/notice: runc 1\.4\.3 lacks the fix.* Set spec.containerd.runcVersion: /);
  });

  it('plans no more without its lock too', async () => {
    await rename(lock, `${lock}.away`);
    try {
      const stderr = await noticesOfPlan('--source', 'go');
      expect(stderr).toContain('runc 1.4.3 lacks the fix');
    } finally {
      await rename(`${lock}.away`, lock);
    }
  });

  it('gets the same advice from audit', async () => {
    const audit = await audited(['-f', file]);
    expect(audit.exitCode).toBe(0);
    expect(findingsOf(audit, 'security-fix-missing').map(({ fix }) => fix)).toEqual(
      expect.arrayContaining([
        expect.stringContaining('spec.controlPlane.etcd.version: 3.6.'),
        expect.stringContaining(`spec.containerd.version: ${components.containerd}`),
        expect.stringContaining(`spec.containerd.runcVersion: ${components.runc}`),
      ]),
    );
  });

  it("gets today's defaults with an updated lock", async () => {
    await run('artifacts', 'lock', '--update', '--source', 'go');
    await run('apply', '--yes');
    expect([await runtimes(), await flannels()]).toEqual([printed(components), flannelsAt(components.flannel)]);
    expect((await run('plan', '--details', '--exit-code')).stderr).not.toMatch(/notice: (containerd|runc)/);
  });

  it('goes to the next minor versions of containerd and runc, and back', async () => {
    for (const versions of [NEXT_MINORS, components]) {
      await name(versions);
      await run('apply', '--yes');
      expect(await runtimes()).toEqual(printed(versions));
    }
  });

  it('is created again from the old bundle, with its versions', async () => {
    await run('reset', '--yes', '--allow', `reset=${LAB.name}`);
    await name(undefined);
    await rename(lock, `${lock}.away`);
    await run('apply', '--yes', '--source', `bundle:${bundle}`);
    expect([await runtimes(), await flannels()]).toEqual([
      printed(recentComponents),
      flannelsAt(recentComponents.flannel),
    ]);
  });
});
