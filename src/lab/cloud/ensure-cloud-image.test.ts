import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { startUpstream, type UpstreamServer } from '../../artifacts/testing/upstream-server.ts';
import { useAsMirror } from '../../artifacts/testing/use-as-mirror.ts';
import { sha256 } from '../../util/sha256.ts';
import { cloudImages, type CloudSystem } from './cloud-images.ts';
import { ensureCloudImage } from './ensure-cloud-image.ts';

const run = { signal: new AbortController().signal };

async function emptyServer(): Promise<UpstreamServer> {
  const server = await startUpstream();
  onTestFinished(() => server.close());
  useAsMirror(server);
  return server;
}

function publish({ files }: UpstreamServer, system: CloudSystem, content: string, form = 'DIGEST *FILE'): void {
  const { host, folder, file, sums } = cloudImages[system];
  const line = (name: string, text: string): string => form.replace('DIGEST', sha256(text)).replaceAll('FILE', name);
  files.set(`/${host}/${folder}/${file}`, Buffer.from(content));
  files.set(`/${host}/${folder}/${sums}`, Buffer.from(`${line(`${file}.xz`, 'other')}\n${line(file, content)}\n`));
}

it.each([
  ['ubuntu-24.04', 'DIGEST *FILE'],
  ['rocky-9', '# FILE: 4 bytes\nSHA256 (FILE) = DIGEST'],
  ['almalinux-10', 'DIGEST  FILE'],
] as const)("reads the publisher's list for %s, and downloads the image once", async (system, form) => {
  const server = await emptyServer();
  publish(server, system, 'disk', form);
  const path = await ensureCloudImage(system, run, server.sites);
  expect(readFileSync(path, 'utf8')).toBe('disk');
  expect(await ensureCloudImage(system, run, server.sites)).toBe(path);
  expect(server.served.filter((each) => each.endsWith(cloudImages[system].file))).toHaveLength(1);
});

it('keeps the image of existing machines when the publisher has a new one', async () => {
  const server = await emptyServer();
  publish(server, 'rocky-9', 'old');
  const older = await ensureCloudImage('rocky-9', run, server.sites);
  publish(server, 'rocky-9', 'new');
  const newer = await ensureCloudImage('rocky-9', run, server.sites);
  expect([older, newer].map((path) => readFileSync(path, 'utf8'))).toEqual(['old', 'new']);
});

it('rejects an image that is not in the list', async () => {
  const server = await emptyServer();
  publish(server, 'rocky-9', 'disk', 'DIGEST  another-FILE');
  await expect(ensureCloudImage('rocky-9', run, server.sites)).rejects.toThrow('has no sha256 of Rocky-9');
});

it("rejects a mirror's image that only the mirror's list confirms", async () => {
  const [publisher, mirror] = [await emptyServer(), await emptyServer()];
  publish(publisher, 'rocky-9', 'disk');
  publish(mirror, 'rocky-9', 'changed');
  const sites = { ...mirror.sites, mirrorOf: publisher.sites };
  await expect(ensureCloudImage('rocky-9', run, sites)).rejects.toThrow(`instead of ${sha256('disk')}`);
});
