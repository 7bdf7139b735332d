import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readLock } from '../../src/app/artifacts/artifact-lock.ts';
import { readClusterFile } from '../../src/app/files/cluster-file.ts';
import { readReviewedPlan } from '../../src/app/files/reviewed-plan.ts';
import { chooseSource } from '../../src/app/releases/artifact-source.ts';
import { anyClusterArtifacts, artifactVersion } from '../../src/artifacts/artifact.ts';
import { readIndex } from '../../src/artifacts/bundle-index.ts';
import { releaseFrom } from '../../src/artifacts/maker.ts';
import { checkIndex } from '../../src/artifacts/read-bundle.ts';
import { release } from '../../src/catalogue/catalogue.ts';
import { parseAppliedCopy, versionOfSettings } from '../../src/facts/applied-copy.ts';
import { attemptsOn } from '../../src/facts/attempts.ts';
import type { ClusterFacts } from '../../src/facts/cluster-facts.ts';
import { highestVersionKey } from '../../src/facts/node-versions.ts';
import { configMapsOf } from '../../src/facts/observe/parse-cluster.ts';
import { unknownInRecord, writerOf } from '../../src/facts/record-writer.ts';
import { recordedFeatures, triedFeatures } from '../../src/facts/recorded-features.ts';
import { wordsOfRollback } from '../../src/facts/rolled-back.ts';
import type { Snapshot } from '../../src/facts/snapshot.ts';
import { featuresOfRecord } from '../../src/model/features.ts';
import { DraftBoard } from '../../src/planners/board/draft-board.ts';
import { appliedSettings, defaultsOfCluster } from '../../src/planners/changes/cluster-record.ts';
import { clusterOf, plainEntry } from '../../src/planners/testing/any-cluster.ts';
import { runningSnapshot, withCluster } from '../../src/planners/testing/running.ts';

const recorded = (name: string, version = '0.5.0'): string => join(import.meta.dirname, 'recorded', version, name);
const textOf = (name: string, version?: string): string => readFileSync(recorded(name, version), 'utf8');
const { signal } = new AbortController();

function snapshotWith(name: string, version?: string): Snapshot {
  const configMaps = Object.fromEntries(configMapsOf(textOf(name, version)));
  return withCluster(runningSnapshot(clusterOf(plainEntry)), () => ({ configMaps }));
}

describe.each([
  ['0.5.0', { containerd: '2.3.8', runc: '1.4.5' }],
  ['0.6.0', { containerd: '2.3.8', flannel: '0.28.10' }],
])('the artifacts that kubewright %s chose', (writer, chosen) => {
  it('the lock keeps its runtime, and every other version and recipe', async () => {
    const lock = (await readLock(recorded('cluster.yaml', writer)))!.lock!;
    const source = await chooseSource(release('1.36.3'), undefined, { signal, lock });
    expect(source.release.versions).toMatchObject(chosen);
    const locked = anyClusterArtifacts.filter((name) => lock.artifacts.some((each) => each.name === name));
    const now = locked.map((name) => [name, source.versionOf(name), source.recipeOf(name, 'amd64')].join(' '));
    expect(now.toSorted()).toEqual(
      lock.artifacts.map(({ name, version, recipe }) => `${name} ${version} ${recipe}`).toSorted(),
    );
  });

  it('the bundle keeps its runtime, and has everything for a cluster', async () => {
    const index = await readIndex(recorded('bundle', writer));
    const kept = releaseFrom('go', release('1.36.3'), { ...index, source: 'go' });
    const names = index.artifacts.map(({ name }) => name);
    expect(() => checkIndex('bundle', index, { kubernetes: '1.36.3', names })).not.toThrow();
    expect(kept.versions).toMatchObject(chosen);
    expect(names.map((name) => artifactVersion(kept, name))).toEqual(index.artifacts.map(({ version }) => version));
  });
});

describe('files that kubewright 0.5.0 wrote on a workstation', () => {
  it('the reviewed plan has its worker on hold, and still belongs to its cluster file', async () => {
    const plan = await readReviewedPlan(recorded('held-plan.json'), signal);
    expect(plan.held).toEqual([{ node: 'w-1', waiting: ['change the settings of the kubelet'] }]);
    expect((await readClusterFile(recorded('held.yaml'))).desired).toBe(plan.desired);
  });
});

describe('what kubewright 0.5.0 wrote in a cluster', () => {
  const boardWith = (name: string): DraftBoard => new DraftBoard(snapshotWith(name));

  it("a control plane's copy has the applied settings, versions and defaults", () => {
    const copy = parseAppliedCopy(textOf('applied.json'))!;
    expect([versionOfSettings(copy), copy.etcdTag, copy.kubelet['maxPods']]).toEqual(['1.36.3', '3.6.8-0', 120]);
    expect(featuresOfRecord(copy.defaults)).toEqual(defaultsOfCluster(boardWith('record-rolled-back.json')));
  });

  it.each([
    ['record-defaults-9.json', 21, ['no-empty-etcd']],
    ['record-rolled-back.json', 22, ['no-empty-etcd', 'reserved-resources']],
  ])('%s means the same defaults, and no later ones', (name, count, newest) => {
    const board = boardWith(name);
    const defaults = [...defaultsOfCluster(board)];
    expect(defaults).toHaveLength(count);
    expect(defaults).toEqual(expect.arrayContaining(newest));
    expect(appliedSettings(board)).toMatchObject({ networkPlugin: 'flannel', kubelet: { maxPods: 120 } });
  });

  it('the record has the version that a rollback has left', () => {
    expect(boardWith('record-rolled-back.json').read(undefined, highestVersionKey)).toBe('1.37.2');
  });
});

describe('what kubewright 0.6.0 wrote in a cluster', () => {
  function factsWith(name: string): ClusterFacts {
    const { cluster } = snapshotWith(name, '0.6.0');
    if (cluster.state !== 'known') throw new Error(cluster.why);
    return cluster.value;
  }

  it('the defaults of version 11 are the same, and no later ones', () => {
    const facts = factsWith('record-rolled-back.json');
    const defaults = [...recordedFeatures(facts)];
    expect([defaults.length, defaults.at(-1)]).toEqual([23, 'proportional-rollouts']);
    expect([unknownInRecord(facts), writerOf(facts)]).toEqual([[], '0.6.0']);
  });

  it('the record says who rolled back from which release', () =>
    expect(wordsOfRollback(factsWith('record-rolled-back.json'), '1.37.2')).toBe(
      'user@workstation rolled back on 1970-01-01 at 00:00 UTC',
    ));

  it('a default that was tried on one worker is still a trial, which these Nodes have passed', () => {
    expect([...triedFeatures(factsWith('record-tried.json'))]).toEqual(['reserved-resources']);
    const nodes = JSON.parse(textOf('annotations.json', '0.6.0')) as Record<string, Record<string, string>>;
    const passed = { topic: 'kubelet', hasPassed: true, to: ['bed24b92'], from: ['cf5edd41'] };
    expect(Object.values(nodes).map((annotations) => attemptsOn({ annotations }))).toEqual([[passed], [passed], []]);
  });
});
