import { describe, expect, it } from 'vitest';
import { clusterArtifacts } from '../../artifacts/artifact.ts';
import { findRelease, minorOf } from '../../catalogue/catalogue.ts';
import type { Minor, Release } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import { encoded, recorded } from '../../facts/testing/recorded-answers.ts';
import { digestOfCluster } from '../../model/cluster-digest.ts';
import { toHostId } from '../../plan/plan.ts';
import { deployProbes } from '../../planners/deploy/plan-deploy.ts';
import { asLines } from '../../util/progress.ts';
import { artifactRefsOf, predictedArtifactRefs } from '../artifacts/planned-artifact-refs.ts';
import { PREVIEW, type Consent } from '../consents/consents.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { sourceAtHand, type ArtifactSource } from '../releases/artifact-source.ts';
import { demoCluster } from '../testing/demo-cluster.ts';
import { readingHost } from '../testing/reading-host.ts';
import { planCluster } from './plan-cluster.ts';
import { firstMode } from './plan-mode.ts';

const release = findRelease('1.36.3') as Release;
const loaded: LoadedCluster = {
  path: 'cluster.yaml',
  text: '',
  cluster: demoCluster,
  minor: minorOf('1.36.3') as Minor,
  desired: digestOfCluster(demoCluster),
  warnings: [],
};
const made = new Map(
  [...predictedArtifactRefs(release).get('amd64')!].map(([name, ref]) => [
    name,
    { ...ref, name: name as never, path: `/cache/${ref.fileName}`, sha256: `digest of ${name}`, sizeBytes: 7 },
  ]),
);

/** A recorded machine on which nothing is installed. It has no preflight facts. */
const bare = (): string => {
  const installed = [
    'links',
    'sha256',
    'texts',
    'units',
    'inputs',
    'packages',
    'images',
    'processes',
    'kubeconfigs',
    'podhosts',
    'runs',
    'lock',
    'preflight',
    'encryption',
  ];
  const stat = recorded('worker')['stat']?.trimEnd().split('\n').at(-1) ?? '';
  return encoded({
    ...recorded('worker'),
    stat: `${stat}\n`,
    ...Object.fromEntries(installed.map((section) => [section, ''])),
  });
};

/** The ways in which a machine may answer. */
const answers: Readonly<Record<string, (name: string) => string>> = {
  bare,
  unreachable: (name) => {
    throw new AppError('host-unreachable', `${name} refused the login`, {
      hint: `try by hand: ssh root@${name} true`,
      details: ['Permission denied (publickey).'],
    });
  },
};

async function planOn(
  world: Readonly<Record<string, keyof typeof answers>>,
  missing: number,
  allowed?: readonly Consent[],
  source: Partial<ArtifactSource> = {},
) {
  const log: string[] = [];
  const machines = demoCluster.nodes.map(({ name }) => {
    const answer = answers[world[name] ?? 'bare'] ?? bare;
    const read = (): string => {
      log.push(`look at ${name}`);
      return answer(name);
    };
    return [toHostId(name), readingHost(name, read)] as const;
  });
  const artifacts: ArtifactSource = {
    ...sourceAtHand(release, made),
    cost: 'building takes a quarter of an hour',
    countMissing: async () => missing,
    obtain: async () => {
      log.push('build');
      return new Map([['amd64', made]]);
    },
    ...source,
  };
  const lines: string[] = [];
  const onProgress = asLines((line) => lines.push(line));
  const context = {
    fleet: new Map(machines),
    signal: new AbortController().signal,
    onProgress,
    artifacts,
    mode: firstMode(loaded),
    purpose: allowed === undefined ? PREVIEW : ({ kind: 'run', consents: { allowed } } as const),
  };
  const result = await planCluster(loaded, context).catch((error: unknown) => error);
  return { log, lines, result };
}

describe('a first plan, with an empty cache', () => {
  it('looks at the machines before it builds, and again afterwards', async () => {
    const { log, lines, result } = await planOn({}, 18);
    expect(result).toHaveProperty('plan');
    const looks = demoCluster.nodes.map(({ name }) => `look at ${name}`);
    expect(log).toEqual([...looks, 'build', ...looks]);
    expect(lines).toContainEqual(
      expect.stringMatching(/ 18 artifacts .*a quarter of an hour.*kubewright artifacts lock/),
    );
  });

  it('tells of a machine that is not reached before it builds, with what ssh said and what to do', async () => {
    const { log, result } = await planOn({ 'cp-2': 'unreachable' }, 18);
    expect(result).toMatchObject({
      code: 'host-unreachable',
      exitCode: 4,
      answer: {
        findings: [
          {
            code: 'machine-not-reached',
            node: 'cp-2',
            evidence: ['cp-2 refused the login', 'Permission denied (publickey).'],
            fix: 'try by hand: ssh root@cp-2 true',
          },
        ],
      },
    });
    expect(log).not.toContain('build');
  });
});

it('asks no machine for a consent that names no node', async () => {
  const { log, result } = await planOn({}, 0, [{ code: 'swap-on', node: 'nobody' }]);
  expect(result).toMatchObject({ code: 'usage' });
  expect(log).toEqual([]);
});

it('looks once where the artifacts are there', async () => {
  const { log, lines, result } = await planOn({}, 0);
  expect(result).toHaveProperty('plan');
  expect(log.filter((line) => line === 'look at cp-1')).toHaveLength(1);
  // This source has only kubeadm's release of etcd, as an earlier bundle does.
  expect(lines).toEqual(['inspecting 4 machines', expect.stringMatching(/^notice: etcd 3\.6\.8 lacks/)]);
});

it('looks at the machines with a bundle of 0.1.0, and names what it lacks for a new cluster', async () => {
  const { log, result } = await planOn({}, 0, undefined, { names: clusterArtifacts });
  expect(result).toMatchObject({ code: 'bundle-unfit' });
  expect(String(result)).toContain('It lacks images-policy');
  expect(log).toContain('look at cp-1');
});

it('asks machines the same whether or not the digests are known', () => {
  const input = { cluster: demoCluster, desired: '', release };
  expect(deployProbes({ ...input, artifacts: predictedArtifactRefs(release) })).toEqual(
    deployProbes({ ...input, artifacts: artifactRefsOf(new Map([['amd64', made]])) }),
  );
});

it('refuses machines that are to fetch what is published nowhere, before it looks at any', async () => {
  const cluster = { ...demoCluster, wide: { ...demoCluster.wide, pull: {} } };
  const unasked = readingHost('cp-1', () => {
    throw new Error('it was looked at');
  });
  const fleet = new Map(cluster.nodes.map(({ name }) => [toHostId(name), unasked]));
  const planning = planCluster(
    { ...loaded, cluster },
    {
      fleet,
      signal: new AbortController().signal,
      onProgress: () => undefined,
      mode: firstMode(loaded),
      purpose: PREVIEW,
      artifacts: sourceAtHand(release, made),
    },
  );
  await expect(planning).rejects.toMatchObject({
    code: 'refused',
    exitCode: 5,
    hint: expect.stringContaining('--source upstream') as string,
  });
});
