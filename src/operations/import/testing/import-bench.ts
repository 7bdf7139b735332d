import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { parse } from 'yaml';
import type { FakeVerbs } from '../../../app/testing/fake-verbs.ts';
import { runOnBench } from '../../../cli/testing/cli-bench.ts';

export type Files = Readonly<Record<string, string>>;

export const verbs: FakeVerbs = { import: () => import('../run/import-inventory.ts') };
export const HOSTS =
  '[kube_control_plane]\ncp-1 ip=192.0.2.1 ansible_host=192.0.2.1\n[etcd]\ncp-1\n' +
  '[kube_node]\nw-1 ip=192.0.2.2 ansible_host=192.0.2.2\n[all:vars]\nkube_version=v1.36.3\n';

export async function folderWith(files: Files): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'import-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text);
  }
  return folder;
}

export async function imported(files: Files, source = 'hosts.ini') {
  const folder = await folderWith(files);
  const { exitCode, stdout, stderr } = await runOnBench(['import', join(folder, source), '--out', '-'], { verbs });
  return {
    exitCode,
    text: stdout,
    spec: (parse(stdout) as { readonly spec: Record<string, unknown> } | null)?.spec,
    report: stderr.replaceAll(`${folder}/`, ''),
  };
}
