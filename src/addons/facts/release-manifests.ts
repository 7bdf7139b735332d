import { gunzipSync } from 'node:zlib';
import { below, itemsOf, textOf } from '../../model/api-object.ts';
import { API_ACCESS, apiGet } from '../../shell/api-requests.ts';
import { sectionsOf, unreadable } from '../../facts/observe/sections.ts';
import { sectionScript, whyUnanswered } from '../../facts/section-script.ts';
import { releaseKey, type ReleaseName } from './live-addons.ts';

const LARGEST_BYTES = 64 * 1024 * 1024;
const sectionOf = (index: number): string => `release${index}`;

/** Reads the revisions of these releases that Helm may compare the next one with. It changes nothing. */
export function releaseManifestsScript(releases: readonly ReleaseName[]): string {
  const sections = releases.map(({ namespace, name }, index) => ({
    name: sectionOf(index),
    shell: apiGet(
      `/api/v1/namespaces/${namespace}/secrets?labelSelector=` +
        encodeURIComponent(`owner=helm,name=${name},status!=superseded`),
    ),
  }));
  return sectionScript(sections, API_ACCESS);
}

/**
 * The objects of each release as YAML, in the order of the releases. They may contain secrets. Throws `remote-failed`.
 */
export function parseReleaseManifests(answer: string, releases: readonly ReleaseName[]): readonly string[] {
  return parseRevisions(answer, releases).map((revisions) =>
    revisions.map((revision) => textOf(below(revision, 'manifest'))).join('\n---\n'),
  );
}

/** Helm's records of the revisions of each release, with their charts and values. Throws `remote-failed`. */
export function parseRevisions(answer: string, releases: readonly ReleaseName[]): readonly (readonly unknown[])[] {
  const sections = sectionsOf(answer);
  return releases.map((release, index) => {
    const why = whyUnanswered(sections, [sectionOf(index)]);
    if (why !== undefined) throw unreadable(`the release ${releaseKey(release)} could not be read: ${why}`);
    try {
      const secrets = itemsOf(below(JSON.parse(sections.get(sectionOf(index)) ?? ''), 'items'));
      return secrets.map(revisionIn);
    } catch {
      throw unreadable(`a Secret of the release ${releaseKey(release)} does not have Helm's format`);
    }
  });
}

/** Helm stores base64 of gzip of JSON, and the API encodes that once more. */
function revisionIn(secret: unknown): unknown {
  const stored = Buffer.from(textOf(below(secret, 'data', 'release')), 'base64').toString('utf8');
  return JSON.parse(gunzipSync(Buffer.from(stored, 'base64'), { maxOutputLength: LARGEST_BYTES }).toString('utf8'));
}
