/** How object stores name their servers: Amazon and its imitators, Alibaba, Tencent, Huawei and Volcengine. */
const STORE_HOST = /^(s3|oss|cos|obs|tos)[.-]/;

/**
 * The URL of a bucket, without a slash at its end. Some stores accept the bucket only as a part of the host name.
 * A server such as `backups.example.com` may have the name of its bucket by chance, and needs it in the path.
 */
export function bucketUrl(bucket: string, region: string, endpoint?: string): string {
  // Without the default port, because signatures contain the host as it is in the request.
  const { href, hostname } = new URL(endpoint ?? `https://s3.${region}.amazonaws.com`);
  const server = href.replace(/\/+$/, '');
  const isInHost = hostname.startsWith(`${bucket}.`) && STORE_HOST.test(hostname.slice(bucket.length + 1));
  return isInHost ? server : `${server}/${bucket}`;
}

/** AWS has another domain in China, and other stores there name their regions in the same way. */
export const needsEndpoint = (region: string): boolean => region.startsWith('cn-');
