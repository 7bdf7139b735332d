import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, join } from 'node:path';
import { sha256 } from '../../src/util/sha256.ts';

export const MIRRORED_PACKAGE = 'kubewright-test-driver';

export interface PackageMirror {
  /** Shell that makes it the only source of a machine. */
  readonly use: string;
  /**
   * Offers only this version from now on. Its script asks for a reboot when it replaces another one, as those of
   * kernels do on Ubuntu.
   */
  readonly offer: (version: string) => void;
  readonly close: () => void;
}

/** An apt repository with one package, at this host's address in a lab. */
export async function startMirror(scratch: string, address: string): Promise<PackageMirror> {
  const files = new Map<string, Buffer>();
  const server = createServer(({ url = '' }, response) => {
    const bytes = files.get(basename(url));
    response.writeHead(bytes === undefined ? 404 : 200).end(bytes);
  });
  await once(server.listen(0, address), 'listening');
  const source = `deb [trusted=yes] http://${address}:${(server.address() as AddressInfo).port}/ ./`;
  const offer = (version: string): void => {
    const control =
      `Package: ${MIRRORED_PACKAGE}\nVersion: ${version}\nArchitecture: all\n` +
      'Maintainer: tests <tests@example.com>\nDescription: asks for a reboot\n';
    const [folder, name] = [join(scratch, 'package'), `driver-${version}.deb`];
    mkdirSync(join(folder, 'DEBIAN'), { recursive: true });
    // dpkg rejects the setgid bit, which a folder may inherit.
    chmodSync(join(folder, 'DEBIAN'), 0o755);
    writeFileSync(join(folder, 'DEBIAN/control'), control);
    writeFileSync(join(folder, MIRRORED_PACKAGE), version);
    writeFileSync(join(folder, 'DEBIAN/postinst'), '#!/bin/sh\n[ -z "$2" ] || touch /run/reboot-required\n', {
      mode: 0o755,
    });
    execFileSync('dpkg-deb', ['--build', '--root-owner-group', folder, join(scratch, name)], { stdio: 'ignore' });
    const bytes = readFileSync(join(scratch, name));
    files
      .set(name, bytes)
      .set('Packages', Buffer.from(`${control}Filename: ./${name}\nSize: ${bytes.length}\nSHA256: ${sha256(bytes)}\n`));
  };
  return {
    use: `rm -f /etc/apt/sources.list.d/*; echo '${source}' > /etc/apt/sources.list`,
    offer,
    close: () => server.close().closeAllConnections(),
  };
}
