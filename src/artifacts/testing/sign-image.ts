import type { Signature } from '../upstream/signature.ts';
import type { UpstreamServer } from './upstream-server.ts';
import { digestOf } from './publisher.ts';

const MANIFEST = 'application/vnd.oci.image.manifest.v1+json';

/**
 * Adds a signature for each of these images, like cosign: a manifest under the digest's tag, with the signed text as
 * its layer. Skips images that the server does not have.
 */
export async function signImage(
  names: readonly string[],
  { files, types }: UpstreamServer,
  sign: (payload: Uint8Array) => Promise<Required<Signature>>,
): Promise<void> {
  for (const name of names) {
    const [, host = '', repository = '', tag = ''] = /^([^/]+)\/(.+):(.+)$/.exec(name) ?? [];
    const at = `/${host}/v2/${repository}`;
    const image = files.get(`${at}/manifests/${tag}`);
    if (image === undefined) continue;
    const critical = {
      identity: { 'docker-reference': `${host}/${repository}` },
      image: { 'docker-manifest-digest': digestOf(image) },
      type: 'cosign container image signature',
    };
    const payload = Buffer.from(JSON.stringify({ critical, optional: null }));
    const { signature, certificate, receipt } = await sign(payload);
    const annotations = {
      'dev.cosignproject.cosign/signature': signature,
      'dev.sigstore.cosign/certificate': Buffer.from(certificate, 'base64').toString(),
      'dev.sigstore.cosign/bundle': JSON.stringify(receipt),
    };
    const layers = [
      {
        mediaType: 'application/vnd.dev.cosign.simplesigning.v1+json',
        digest: digestOf(payload),
        size: payload.length,
        annotations,
      },
    ];
    files.set(`${at}/blobs/${digestOf(payload)}`, payload);
    const manifest = `${at}/manifests/${digestOf(image).replace(':', '-')}.sig`;
    files.set(manifest, Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType: MANIFEST, layers })));
    types.set(manifest, MANIFEST);
  }
}
