import type { FetchRef } from '../../actions/fetch-shell.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { ArtifactRef } from '../planning/artifact-refs.ts';
import { proxyVariables } from '../files/outbound-proxy.ts';

/**
 * How the node downloads a program itself, with all others from the same file.
 * Undefined if the program is not published in the wanted form.
 */
export function fetchOf(
  { published }: ArtifactRef,
  others: readonly ArtifactRef[],
  context: NodeContext,
): FetchRef | undefined {
  if (published === undefined) return undefined;
  const programs = others.flatMap((other) =>
    other.published?.url === published.url
      ? [{ sha256: other.sha256, ...(other.published.member !== undefined && { member: other.published.member }) }]
      : [],
  );
  // curl reads the variable `http_proxy` only in lower case.
  const { url, archiveSha256 } = published;
  return {
    url,
    programs,
    ...(archiveSha256 !== undefined && { archiveSha256 }),
    proxy: Object.fromEntries(proxyVariables(context).map(([name, value]) => [name.toLowerCase(), value])),
  };
}
