import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { digestOf } from '../../src/artifacts/testing/publisher.ts';

const OCI = 'application/vnd.oci.image';

export interface ChartServer {
  /** `127.0.0.1:PORT`. */
  readonly host: string;
  /** Answers by path. A test may replace them. */
  readonly files: Map<string, { readonly bytes: Uint8Array; readonly type?: string }>;
  /** Serves a manifest with its parts below a path such as `/v2/NAME`, as a registry does. Returns its digest. */
  publish(repository: string, tag: string, parts: readonly (readonly [mediaType: string, bytes: Uint8Array])[]): string;
  close(): void;
}

/**
 * A chart repository and an OCI registry on loopback. It rejects every request without this login, as `USER:PASSWORD`.
 */
export async function startChartServer(login: string): Promise<ChartServer> {
  const files: ChartServer['files'] = new Map();
  const server = createServer(({ url = '', headers, method }, response) => {
    if (headers.authorization !== `Basic ${Buffer.from(login).toString('base64')}`)
      return void response.writeHead(401, { 'www-authenticate': 'Basic realm="charts"' }).end();
    const file = files.get(url);
    if (file === undefined) return void response.writeHead(404).end();
    response.writeHead(200, {
      'content-type': file.type ?? 'application/octet-stream',
      'content-length': file.bytes.length,
      'docker-content-digest': digestOf(file.bytes),
    });
    response.end(method === 'HEAD' ? undefined : file.bytes);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const publish: ChartServer['publish'] = (repository, tag, parts) => {
    const [config, ...layers] = parts.map(([mediaType, bytes]) => ({
      mediaType,
      digest: digestOf(bytes),
      size: bytes.length,
    }));
    const type = `${OCI}.manifest.v1+json`;
    const bytes = Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType: type, config, layers }));
    for (const [, part] of parts) files.set(`${repository}/blobs/${digestOf(part)}`, { bytes: part });
    for (const reference of [tag, digestOf(bytes)]) files.set(`${repository}/manifests/${reference}`, { bytes, type });
    return digestOf(bytes);
  };
  return {
    host: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    files,
    publish,
    close: () => server.close().closeAllConnections(),
  };
}
