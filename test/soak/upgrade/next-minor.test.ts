import { cpSync, mkdirSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { release } from '../../../src/catalogue/catalogue.ts';
import type { PlanJson } from '../../../src/contract/plan.ts';
import { ROOT, start } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import type { TestLab } from '../../lab-support/test-lab.ts';
import { UpgradedCluster } from '../../lab-support/upgraded-cluster.ts';

const [FROM, TO] = ['1.36.3', '1.37.3'] as const;
const WORD = 'next-minor=1.37';
const LAB: TestLab = { name: 'kwnext', subnet: '10.88.219.0/24', controlPlanes: 1, workers: 2 };
const FIRST_NODES = ['cp-1', 'w-1'];

/** Makes a copy of kubewright whose catalogue ends with 1.36. */
function copyWithout137(copy: string): void {
  for (const path of ['assets', 'bin', 'scripts', 'src', 'package.json', 'package-lock.json', 'tsconfig.json'])
    cpSync(join(ROOT, path), join(copy, path), { recursive: true });
  // The copy must not share `.cache`, which has the bundles.
  mkdirSync(join(copy, 'node_modules'));
  for (const name of readdirSync(join(ROOT, 'node_modules')).filter((each) => !each.startsWith('.')))
    symlinkSync(join(ROOT, 'node_modules', name), join(copy, 'node_modules', name));
  const edit = (name: string, old: RegExp, wanted: string): void => {
    const path = join(copy, 'src/catalogue', name);
    const text = readFileSync(path, 'utf8');
    expect(text).toMatch(old);
    writeFileSync(path, text.replace(old, wanted));
  };
  edit('catalogue.ts', /,\s*kubernetes137,[^\]]*\]/, ']');
  edit('catalogue.ts', /^ {2}'1\.37\.\d+': [^]*?(?=^\} as const)/m, '');
  // Later entries keep the agnhost of the version before. That of 1.37 is older than this rule.
  edit('with-next-minor.ts', /presumedFrom:/, `agnhost: '${release('1.37.2').versions.agnhost}', $&`);
}

/** Each test continues with the cluster of the test before. */
describe(`a kubewright that does not know ${TO} upgrades a cluster to it`, () => {
  const copy = scratchDirectory();
  beforeAll(() => copyWithout137(copy));
  const cluster = new UpgradedCluster(LAB, { versions: [FROM, TO], nodes: FIRST_NODES });
  const earlier = (...words: readonly string[]) =>
    start(join(copy, 'bin/kubewright'), [...words, '-f', cluster.file]).ended;
  const succeeds = async (...words: readonly string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await earlier(...words);
    expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
    return stdout;
  };
  /** Tries the upgrade. The first step would install another kubeadm. */
  const tried = async (...words: readonly string[]) => {
    const { exitCode, stderr } = await earlier('apply', '--yes', ...words);
    return { exitCode, stderr, kubeadm: await read(cluster.machine('cp-1'), 'kubeadm version -o short') };
  };
  const rejected = (said: string) => ({
    exitCode: 5,
    stderr: expect.stringContaining(said),
    kubeadm: `v${FROM}
`,
  });
  /** A drain in such a small cluster may need more words. */
  const neededWords = async (): Promise<readonly string[]> =>
    (JSON.parse(await succeeds('plan', '-o', 'json')) as PlanJson).allow ?? [];

  it('not without the word', async () => {
    await cluster.write(TO, FIRST_NODES);
    expect(await tried()).toEqual(rejected(`--allow ${WORD}`));
  });

  it('not while a kubelet has a flag that has gone', async () => {
    const words = await neededWords();
    const restart = 'systemctl restart kubelet';
    await read(
      cluster.machine('w-1'),
      `echo KUBELET_EXTRA_ARGS=--enable-load-reader=false > /etc/default/kubelet; ${restart}`,
    );
    const result = await tried('--allow', words.join());
    await read(cluster.machine('w-1'), `rm /etc/default/kubelet; ${restart}`);
    expect(result).toEqual(rejected('kubelet no longer has the flag --enable-load-reader'));
  });

  it('with the word', async () => {
    const words = await neededWords();
    expect(words).toContain(WORD);
    await succeeds('apply', '--yes', '--allow', words.join());
    expect(await cluster.kubelets()).toEqual([TO, TO]);
    expect(await cluster.etcds()).toEqual(['3.7.5']);
  });

  it('adds a node without it, and verifies the cluster', async () => {
    await cluster.write(TO, [...FIRST_NODES, 'w-2']);
    await succeeds('apply', '--yes');
    expect(await cluster.kubelets()).toEqual([TO, TO, TO]);
    for (const command of ['verify', 'status', 'audit']) await succeeds(command);
  });

  it('and a kubewright that knows the version takes the cluster and its lock as they are', async () => {
    const lock = () => readFileSync(cluster.file.replace(/yaml$/, 'lock'), 'utf8');
    const before = lock();
    expect(await cluster.complaints(TO)).toEqual([]);
    expect(await cluster.run('apply', '--yes', '--no-verify')).toMatchObject({ exitCode: 0 });
    expect(lock()).toBe(before);
  });
});
