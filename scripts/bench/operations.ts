import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { stringify } from 'yaml';
import { labRequirements } from '../../src/lab/lab-requirements.ts';
import { apply, readCluster } from '../../src/main/library.ts';
import { ROOT } from '../../test/lab-support/kubewright.ts';
import { clearLab, raiseLab, readClusterFile, type TestLab } from '../../test/lab-support/test-lab.ts';
import { buildExecutable } from '../packaging/build-executable.ts';
import { awaitIdleHost, watchWaiting } from './host-load.ts';
import { SOURCE, type Store } from './lab-work.ts';
import { round1, runTimed } from './run-timed.ts';
import { reportRun } from './time-apply.ts';

const LAB: TestLab = { name: 'kwops', subnet: '10.88.100.0/24', controlPlanes: 3, workers: 1 };

/** Runs each operation once on one cluster, and prints the steps that decided its length. */
export async function measureOperations(store: Store): Promise<object> {
  const { problems } = await labRequirements();
  if (problems.length > 0) return { notMeasured: `it needs a lab: ${problems.join('; ')}` };
  const directory = await mkdtemp(join(tmpdir(), 'kubewright-operations-'));
  const [tool, file, identity] = [
    join(directory, 'kubewright'),
    join(directory, 'cluster.yaml'),
    join(directory, 'key'),
  ];
  const operations: Record<string, object> = {};
  const timed = async <T>(name: string, work: () => Promise<T>): Promise<T> => {
    await awaitIdleHost();
    const [began, waiting] = [performance.now(), watchWaiting()];
    const result = await work();
    operations[name] = { seconds: round1((performance.now() - began) / 1000), waitingPercent: waiting() };
    console.log(`${name}: ${JSON.stringify(operations[name])}\n`);
    store({ operations });
    return result;
  };
  const run = async (...words: readonly string[]): Promise<readonly string[]> => {
    const lines: string[] = [];
    const ran = runTimed(tool, [...words, '-f', file, '--output', 'json'], (line) => lines.push(line));
    await ran.seconds.finally(() => reportRun(words.join(' '), lines));
    return lines;
  };
  const change = (...words: readonly string[]): Promise<unknown> => run(...words, '--yes', '--no-verify');
  const allow = (...codes: readonly string[]): string[] => codes.flatMap((code) => ['--allow', `${code}=${LAB.name}`]);
  try {
    await buildExecutable(ROOT, tool);
    await clearLab(LAB);
    await raiseLab(LAB);
    const whole = await readClusterFile(LAB.name);
    const write = (without = ''): Promise<void> => {
      const nodes = whole.spec.nodes.filter((node) => node['name'] !== without);
      return writeFile(file, stringify({ ...whole, spec: { ...whole.spec, nodes } }));
    };
    await write();
    await change('apply', ...SOURCE);
    await timed('reboot a control plane', () => change('node', 'reboot', 'cp-1'));
    await timed('renew the certificates', () => change('certs', 'renew'));
    await timed('rotate the encryption key', () => change('rotate', 'encryption-key'));
    await timed('rotate the key of service accounts', () => change('rotate', 'sa-key', ...allow('rotate-sa-key')));
    await timed('rotate the CAs', () => change('rotate', 'ca', ...allow('rotate-ca')));
    const key = await generateX25519Identity();
    await writeFile(identity, key, { mode: 0o600 });
    const target = ['--out', join(directory, 'backups'), '--recipient', await identityToRecipient(key)];
    const backup = await timed('take a backup', () => run('backup', 'create', ...target));
    const { path } = JSON.parse(backup.join('\n')) as { readonly path: string };
    await timed('restore it', () => change('restore', path, '--identity', identity, ...allow('restore', 'replace')));
    await write('cp-1');
    await timed('remove a control plane', () => change('apply', '--allow', 'remove=cp-1'));
    await write();
    await change('apply');
    await write('cp-1');
    await timed('remove it through the library', async () => {
      const { ok } = await apply(await readCluster(file), { allow: ['remove=cp-1'], verify: false });
      if (!ok) throw new Error('the removal through the library has failed');
    });
    await timed('reset the three other nodes', () => run('reset', ...allow('reset'), '--yes'));
    return { operations };
  } finally {
    await clearLab(LAB);
    await rm(directory, { recursive: true, force: true });
  }
}
