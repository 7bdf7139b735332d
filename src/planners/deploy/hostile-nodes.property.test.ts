import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { parseCluster } from '../../facts/observe/parse-cluster.ts';
import { parseHost } from '../../facts/observe/parse-host.ts';
import { mergeProbes } from '../../facts/probe-request.ts';
import { hostOf, type Snapshot } from '../../facts/snapshot.ts';
import { MARK, hostileText } from '../../model/testing/hostile-values.ts';
import { watchedObjects } from '../../parts/lists-of.ts';
import { known, unknown, type Fact } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import { encodeCluster } from '../../sim/encode-cluster.ts';
import { encodeHost } from '../../sim/encode-host.ts';
import { planDeploy } from './plan-deploy.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { inputFor, requestsFor } from '../testing/deploy-input.ts';
import { runningSnapshot, neverJoined } from '../testing/running.ts';

vi.setConfig({ testTimeout: 60_000 });

const NEW = 'w-2';
const cluster = clusterOf({
  ...plainEntry,
  nodes: [
    ...plainEntry.nodes,
    { name: NEW, address: '10.0.0.22', role: 'worker', labels: { disk: 'fast' }, taints: [] },
  ],
});
const healthy = neverJoined(runningSnapshot(cluster), cluster, NEW);
const probes = mergeProbes(requestsFor(cluster));

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const PLACES = /\d+\.\d+\.\d+\.\d+|-----END CERTIFICATE-----\n/g;

/** Replaces values that other nodes may get, also in files in base64. If there are none, replaces the whole text. */
function madeHostile(section: string, text: string): string {
  const inJson = JSON.stringify(text).slice(1, -1);
  if (section.startsWith('{')) return section.replaceAll(PLACES, (found) => `${found}${inJson}`);
  const inFiles = section.replaceAll(
    /\|([A-Za-z0-9+/]{40,}=*)$/gm,
    (_, file: string) =>
      `|${base64(
        Buffer.from(file, 'base64')
          .toString('utf8')
          .replaceAll(PLACES, (found) => `${found}${text}`),
      )}`,
  );
  return inFiles === section ? text : inFiles;
}

interface Lie {
  readonly section: string;
  readonly text: string;
}

/** The answer of a machine, with one hostile section. */
function tampered(answer: string, lie: Lie | undefined): string {
  if (lie === undefined) return answer;
  const sections = JSON.parse(answer) as Readonly<Record<string, string>>;
  const now = Buffer.from(sections[lie.section] ?? '', 'base64').toString('utf8');
  return JSON.stringify({ ...sections, [lie.section]: base64(madeHostile(now, lie.text)) });
}

function read<T>(parse: () => Fact<T>): Fact<T> {
  try {
    return parse();
  } catch {
    return unknown('its answer cannot be read');
  }
}

/** The honest answers of a node about itself and about the cluster. */
function answersOf(name: string): { readonly host: string; readonly cluster: string } {
  const hostId = toHostId(name);
  const host = hostOf(healthy, hostId);
  if (host.state !== 'known' || healthy.cluster.state !== 'known') throw new Error('the healthy cluster is known');
  const { etcdMembers, ...value } = healthy.cluster.value;
  // Ids are known only after a run, so these are invented.
  const members =
    etcdMembers.state === 'known'
      ? known(etcdMembers.value.map((member, index) => ({ ...member, id: String(index + 1) })))
      : etcdMembers;
  return {
    host: encodeHost(host.value, probes),
    cluster: encodeCluster({ ...value, via: hostId, etcdMembers: members }),
  };
}

/** The result of an observation while this node lies about itself or the cluster. */
function seenWith(liar: string, lies: { readonly host?: Lie; readonly cluster?: Lie }): Snapshot {
  const answers = answersOf(liar);
  const host = read(() => known(parseHost(tampered(answers.host, lies.host), probes)));
  return {
    hosts: { ...healthy.hosts, [liar]: host },
    cluster: read(() => parseCluster(tampered(answers.cluster, lies.cluster), toHostId(liar), watchedObjects())),
  };
}

/** Steps on other nodes, with the texts that they write. */
function writtenForOthers(liar: string, snapshot: Snapshot): string {
  const { plan } = planDeploy(inputFor(cluster, snapshot));
  const steps = plan.steps.filter(({ on }) => !('hostId' in on) || on.hostId !== liar);
  const shown = JSON.stringify(steps);
  return [
    shown,
    ...Object.entries(plan.texts).flatMap(([digest, text]) => (shown.includes(digest) ? [text] : [])),
  ].join('\n');
}

const sectionsOf = (answer: string): readonly string[] =>
  Object.keys(JSON.parse(answer) as object).filter((name) => !/\.(exit|error)$/.test(name));
const RUNS = { numRuns: 5 };

test('a plan from honest answers has work on other nodes, so that there is something to look at', () => {
  expect(writtenForOthers('cp-2', seenWith('cp-2', {}))).toContain(`"${NEW}/join"`);
});

test.each(sectionsOf(answersOf('cp-2').host))(
  'what a control plane says of itself as %s is in no file, argument or script of other nodes',
  async (section) => {
    await fc.assert(
      fc.property(hostileText(''), (text) => {
        expect(writtenForOthers('cp-2', seenWith('cp-2', { host: { section, text } }))).not.toContain(MARK);
      }),
      RUNS,
    );
  },
);

test.each(sectionsOf(answersOf('cp-2').cluster))(
  'what a control plane says of the cluster as %s is in none either',
  async (section) => {
    await fc.assert(
      fc.property(hostileText(''), (text) => {
        expect(writtenForOthers('cp-2', seenWith('cp-2', { cluster: { section, text } }))).not.toContain(MARK);
      }),
      RUNS,
    );
  },
);
