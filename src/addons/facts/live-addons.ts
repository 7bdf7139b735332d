import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { itemsRead, type ApiRead } from '../../facts/api/api-reads.ts';
import type { Question } from '../../facts/question.ts';
import type { ApiKind } from '../../model/api-kinds.ts';
import { below, identityOf, itemsOf, textOf } from '../../model/api-object.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import { LISTING, ONLY_UNSERVED, REVISION_LABEL, SECRETS_LABEL } from '../../shell/addon-shell.ts';
import { kubectl, OWN_API_SERVER } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import type { ApiList, Named } from '../../facts/api/api-lists.ts';
import { sectionsOf, unreadable, type Sections } from '../../facts/observe/sections.ts';
import { sectionScript, whyUnanswered } from '../../facts/section-script.ts';
import { recordedRefs, type AddonRecords } from './addon-records.ts';
import { parseListing, type ListedObject } from './object-listing.ts';

/** The last revision of a release of Helm. */
export interface ReleaseFact {
  readonly revision: number;
  /** Helm's word, such as `deployed` or `pending-upgrade`. */
  readonly status: string;
  /** A run of kubewright made this revision. */
  readonly isOwn: boolean;
  readonly secretsDigest: string;
  /** Some revision has worked, so the next one is an upgrade. */
  readonly wasDeployed: boolean;
}

/** The current state of charts and manifests. */
export interface LiveAddons {
  /** Recorded objects that exist, by `identityOf`. */
  readonly objects: ReadonlyMap<string, ListedObject>;
  /** All releases, by `namespace/name`. */
  readonly releases: ReadonlyMap<string, ReleaseFact>;
  /**
   * The objects in revisions that somebody else or an unfinished step has made, by `namespace/name` of the release.
   * Absent unless a plan has read them.
   */
  readonly inherited?: ReadonlyMap<string, readonly ObjectRef[]>;
  readonly kinds: readonly ApiKind[];
}

/** A release of Helm. Other namespaces may have releases of the same name. */
export interface ReleaseName {
  readonly namespace: string;
  readonly name: string;
}

export const releaseKey = ({ namespace, name }: ReleaseName): string => `${namespace}/${name}`;

export const NOTHING_LIVE: LiveAddons = { objects: new Map(), releases: new Map(), kinds: [] };

export const DISCOVERY = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
const TIMEOUT = timeFlag('--request-timeout', 30);

function askedFor({ apiVersion, kind, name, namespace }: ObjectRef): string {
  return JSON.stringify({ apiVersion, kind, metadata: { name, namespace } });
}

/** A kind that the cluster no longer has is no error: its objects are gone. */
function listingShell(refs: readonly ObjectRef[]): string {
  if (refs.length === 0) return ':';
  return `${command('printf', '%s\\n', ...new Set(refs.map(askedFor)))} \
| ${kubectl(TIMEOUT, ...LISTING)} 2> "$d/complaints" && exit 0
[ -s "$d/complaints" ] && ! ${command('grep', '-vE', ONLY_UNSERVED)} "$d/complaints" >&2`;
}

/** Of the Secrets in which Helm keeps its revisions. Their contents stay on the API server. */
const REVISIONS = itemsRead(
  'releases',
  { path: '/api/v1/secrets', labels: 'owner=helm', isMetadata: true },
  ({ metadata: { namespace, labels } }: Named) => ({ metadata: { namespace, labels } }),
);

const READS: readonly ApiRead[] = [
  REVISIONS,
  { name: 'core', form: 'object', paths: ['/api'], accept: DISCOVERY },
  { name: 'groups', form: 'object', paths: ['/apis'], accept: DISCOVERY },
];

interface Revision {
  readonly namespace: string;
  readonly labels: unknown;
}

const revisionIn = (secret: unknown): Revision => ({
  namespace: textOf(below(secret, 'metadata', 'namespace')),
  labels: below(secret, 'metadata', 'labels'),
});

export const POD_IMAGES = {
  path: '/api/v1/pods',
  keep: ({ spec }: Named<Pod>) =>
    [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].flatMap(({ image }) => image ?? []),
} satisfies ApiList;

/** One script for all add-ons. It changes nothing. `more` are objects to list besides those of the records. */
export function liveAddonsScript(records: AddonRecords, more: readonly ObjectRef[] = []): string {
  const shell = listingShell([...Object.values(records).flatMap(recordedRefs), ...more]);
  return `${OWN_API_SERVER}\n${sectionScript([{ name: 'objects', shell }])}`;
}

/** Throws `remote-failed` if a part of the answer is missing. */
function parseLiveAddons(answer: string, fromApi?: Sections): LiveAddons {
  const sections = sectionsOf(answer, fromApi);
  const why = whyUnanswered(sections, ['objects', 'releases', 'core', 'groups']);
  if (why !== undefined) throw unreadable(`the add-ons could not be read: ${why}`);
  const items = (name: string): readonly unknown[] => {
    try {
      return itemsOf(below(JSON.parse(sections.get(name) ?? ''), 'items'));
    } catch {
      throw unreadable(`section ${name} is not JSON`);
    }
  };
  return {
    objects: new Map(parseListing(sections.get('objects') ?? '').map((object) => [identityOf(object.ref), object])),
    releases: releasesOf(items('releases').map(revisionIn)),
    kinds: [...items('core'), ...items('groups')].flatMap(kindsOf),
  };
}

function releasesOf(secrets: readonly Revision[]): ReadonlyMap<string, ReleaseFact> {
  const label = ({ labels }: Revision, key: string): string => textOf(below(labels, key));
  const revisionOf = (secret: Revision): number => Number(label(secret, 'version')) || 0;
  const releases = new Map<string, ReleaseFact>();
  for (const secret of secrets.toSorted((a, b) => revisionOf(a) - revisionOf(b))) {
    const key = `${secret.namespace}/${label(secret, 'name')}`;
    const status = label(secret, 'status');
    releases.set(key, {
      revision: revisionOf(secret),
      status,
      isOwn: label(secret, REVISION_LABEL) === label(secret, 'version'),
      secretsDigest: label(secret, SECRETS_LABEL),
      wasDeployed:
        !status.startsWith('uninstall') &&
        (releases.get(key)?.wasDeployed === true || status === 'deployed' || status === 'superseded'),
    });
  }
  return releases;
}

function kindsOf(group: unknown): readonly ApiKind[] {
  const name = textOf(below(group, 'metadata', 'name'));
  return itemsOf(below(group, 'versions'))
    .flatMap((version) =>
      itemsOf(below(version, 'resources')).map((resource) => ({
        apiVersion: `${name === '' ? '' : `${name}/`}${textOf(below(version, 'version'))}`,
        kind: textOf(below(resource, 'responseKind', 'kind')),
        isNamespaced: below(resource, 'scope') === 'Namespaced',
        plural: textOf(below(resource, 'resource')),
        subkinds: itemsOf(below(resource, 'subresources')).flatMap(
          (each) => textOf(below(each, 'responseKind', 'kind')) || [],
        ),
      })),
    )
    .filter(({ apiVersion, kind, plural }) =>
      /^[a-z0-9][a-z0-9./-]* \w+ [a-z0-9-]+$/.test(`${apiVersion} ${kind} ${plural}`),
    );
}

export const liveAddonsQuestion = (records: AddonRecords, more: readonly ObjectRef[] = []): Question<LiveAddons> => ({
  id: 'live-addons',
  script: liveAddonsScript(records, more),
  reads: READS,
  isPatient: true,
  parse: parseLiveAddons,
  timeoutMs: 90_000,
});
