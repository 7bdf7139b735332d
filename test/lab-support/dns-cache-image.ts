import { createWriteStream } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { hostArchitecture } from '../../src/artifacts/architecture.ts';
import { blob, image, imageArchive, layer } from '../../src/artifacts/oci-image.ts';
import { bytesContent, fileContent } from '../../src/artifacts/tar.ts';
import { dnsCacheImage } from '../../src/catalogue/components.ts';
import { DNS_CACHE_ADDRESS, DNS_CACHE_LINK } from '../../src/model/dns-cache.ts';
import { RUNTIME_SOCKET } from '../../src/shell/ledger-shell.ts';
import { keepOnMachine, NODE_CACHE } from './adoption/dns-cache.ts';
import { cachedArtifacts, copyTo } from './kubeadm/install-machine.ts';
import { read } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

const FOLDER = 'opt/dns-cache-image';

/** Not every host's kernel has dummy links. The cache takes any link with this name. */
const START = `#!/bin/sh\n/bin/ip link add ${DNS_CACHE_LINK} type bridge\nexec /node-cache "$@"\n`;

const IMPORT_AT_EACH_START = `while :; do
  if [ -S ${RUNTIME_SOCKET} ] && socket=$(stat -c %i.%Y ${RUNTIME_SOCKET}) && [ "$socket" != "$served" ]; then
    ctr -n k8s.io images import --local --label io.cri-containerd.pinned=pinned /${FOLDER}/image.tar && served=$socket
  fi
  sleep 2
done`;

const INSTALL = `set -e
${keepOnMachine(DNS_CACHE_ADDRESS)}
cat > /${FOLDER}/import.sh <<'END'\n${IMPORT_AT_EACH_START}\nEND
cat > /etc/systemd/system/dns-cache-image.service <<'END'
[Service]\nExecStart=/bin/sh /${FOLDER}/import.sh\n[Install]\nWantedBy=multi-user.target\nEND
systemctl enable -q --now dns-cache-image`;

async function writeImage(path: string): Promise<void> {
  const base = (await cachedArtifacts()).get('image-base');
  if (base === undefined) throw new Error('the cache lacks image-base');
  const own = await layer([
    { kind: 'file', path: 'node-cache', mode: 0o755, content: await fileContent(NODE_CACHE) },
    { kind: 'file', path: 'start', mode: 0o755, content: bytesContent(Buffer.from(START)) },
  ]);
  const config = { name: dnsCacheImage.name, architecture: hostArchitecture(), entrypoint: ['/start'] };
  const made = await image(config, [await blob(await fileContent(base)), own]);
  await pipeline(imageArchive([made]).read(), createWriteStream(path));
}

/**
 * Gives machines an image for `spec.dns.cache` under upstream's name, with the binary in `NODE_CACHE`. They may be
 * bare: a service imports it whenever containerd starts, also after a reboot or a reset.
 */
export async function giveDnsCacheImage(machines: readonly Machine[]): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'dns-cache-'));
  try {
    const archive = join(folder, 'image.tar');
    await writeImage(archive);
    await Promise.all(machines.map((machine) => copyTo(machine, FOLDER, [archive])));
    await Promise.all(machines.map((machine) => read(machine, INSTALL)));
  } finally {
    await rm(folder, { recursive: true });
  }
}
