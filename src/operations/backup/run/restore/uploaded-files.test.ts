import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { PREVIEW, type Purpose } from '../../../../app/consents/consents.ts';
import { readClusterFile } from '../../../../app/files/cluster-file.ts';
import { FILE_FOLDERS } from '../../../../model/control-plane-files.ts';
import { foreignObjects } from '../../../../model/foreign.ts';
import { clusterText } from '../../../../spec/testing/cluster-texts.ts';
import type { OpenedBackup } from './open-backup.ts';
import { uploadedFiles } from './uploaded-files.ts';

const root = mkdtempSync(join(tmpdir(), 'uploaded-'));
afterAll(() => rmSync(root, { recursive: true }));

const RUN = { kind: 'run' } as Purpose;
const CA = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
const hook = (ca: string): string =>
  `clusters: [{ cluster: { certificate-authority: ${ca} } }]\nusers: [{ user: { token: hunter2 } }]\n`;

/** A folder with a cluster file that names `files/hook.conf`. */
function workstation(files: Readonly<Record<string, string>> = {}) {
  const folder = mkdtempSync(join(root, 'own-'));
  writeFileSync(
    join(folder, 'cluster.yaml'),
    clusterText({ spec: 'controlPlane: { files: { auditWebhook: files/hook.conf } }' }),
  );
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(join(folder, 'files'), { recursive: true });
    writeFileSync(join(folder, 'files', name), text);
  }
  const load = async (uploaded?: ReturnType<typeof uploadedFiles>) =>
    (await readClusterFile(join(folder, 'cluster.yaml'), undefined, { secrets: true, readFile: uploaded?.read }))
      .cluster;
  return { folder, load };
}

/** `files` are those of a control plane, by their paths. The flag names the last one. */
function backupOf(files: readonly (readonly [path: string, text: string])[]): OpenedBackup {
  const configuration = JSON.stringify({
    apiServer: { extraArgs: [{ name: 'audit-webhook-config-file', value: files.at(-1)![0] }] },
  });
  const archived = (source: string): string => `control-plane/api-server/${basename(source)}`;
  return {
    manifest: { cluster: 'demo', files: files.map(([source]) => ({ path: archived(source), source })) },
    files: new Map(files.map(([source, text]) => [archived(source), Buffer.from(text)])),
    objects: {
      uid: 'u',
      configMaps: foreignObjects({ 'kube-system/kubeadm-config': { ClusterConfiguration: configuration } }),
    },
  } as unknown as OpenedBackup;
}

const onNode = (name: string): string => `${FILE_FOLDERS.apiServer}/${name}`;
const HOOK = onNode('audit-webhook-0123456789abcdef.secret');
const old = await workstation({ 'hook.conf': hook('ca.crt'), 'ca.crt': CA }).load();
const { secrets } = old.fileSources as Exclude<typeof old.fileSources, 'unread' | undefined>;
const backup = backupOf([
  [HOOK, 'an earlier version'],
  ...old.wide.files!.map(({ path, text }) => [path, text ?? secrets.get(path)!] as const),
]);

it('gives control planes the same files again, and leaves them on the workstation for the next apply', async () => {
  const [{ folder, load }, uploaded] = [workstation(), uploadedFiles(backup)];
  await expect(load()).rejects.toMatchObject({ code: 'cluster-file-invalid' });
  expect((await load(uploaded)).wide.files).toEqual(old.wide.files);
  await uploaded.unpack({ purpose: RUN, onProgress: () => undefined });
  expect((await load()).wide.files).toEqual(old.wide.files);
  expect(readdirSync(join(folder, 'files')).map((name) => statSync(join(folder, 'files', name)).mode & 0o777)).toEqual([
    0o600, 0o600,
  ]);
});

it('writes nothing for a preview, and names the files', async () => {
  const [{ folder, load }, uploaded, lines] = [workstation(), uploadedFiles(backup), [] as string[]];
  await load(uploaded);
  await uploaded.unpack({ purpose: PREVIEW, onProgress: (line) => lines.push(line) });
  expect(readdirSync(folder)).toEqual(['cluster.yaml']);
  expect(lines.at(-1)).toBe(`${folder}/files/hook.conf is missing, so the restore will unpack it from the backup`);
});

it('prefers a file that the workstation has', async () => {
  const { load } = workstation({ 'hook.conf': hook('other.crt'), 'other.crt': CA });
  expect((await load(uploadedFiles(backup))).wide.files).toEqual((await load()).wide.files);
});

it.each([
  ['a file of the workstation', [[HOOK, hook('own.crt')]]],
  [
    'a name without a digest',
    [
      [onNode('new.crt'), CA],
      [HOOK, hook('new.crt')],
    ],
  ],
  [
    'another folder',
    [
      [onNode('ca-0123456789abcdef.crt'), CA],
      [HOOK, hook('../ca-0123456789abcdef.crt')],
    ],
  ],
] as const)('takes no file that refers to %s', (_what, files) =>
  expect(workstation({ 'own.crt': CA }).load(uploadedFiles(backupOf(files)))).rejects.toMatchObject({
    code: 'cluster-file-invalid',
  }),
);
