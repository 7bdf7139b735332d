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
import { highestVersionKey } from '../../src/facts/node-versions.ts';
import { configMapsOf } from '../../src/facts/observe/parse-cluster.ts';
import { featuresOfRecord } from '../../src/model/features.ts';
import { DraftBoard } from '../../src/planners/board/draft-board.ts';
import { appliedSettings, defaultsOfCluster } from '../../src/planners/changes/cluster-record.ts';
import { clusterOf, plainEntry } from '../../src/planners/testing/any-cluster.ts';
import { runningSnapshot, withCluster } from '../../src/planners/testing/running.ts';

const recorded = (name: string): string => join(import.meta.dirname, 'recorded/0.5.0', name);
const textOf = (name: string): string => readFileSync(recorded(name), 'utf8');
const { signal } = new AbortController();
const CHOSEN = { containerd: '2.3.8', runc: '1.4.5' };

describe('files that kubewright 0.5.0 wrote on a workstation', () => {
  it('the lock keeps its runtime, and every other version and recipe', async () => {
    const lock = (await readLock(recorded('cluster.yaml')))!.lock!;
    const source = await chooseSource(release('1.36.3'), undefined, { signal, lock });
    expect(source.release.versions).toMatchObject(CHOSEN);
    const locked = anyClusterArtifacts.filter((name) => lock.artifacts.some((each) => each.name === name));
    const now = locked.map((name) => [name, source.versionOf(name), source.recipeOf(name, 'amd64')].join(' '));
    expect(now.toSorted()).toEqual(
      lock.artifacts.map(({ name, version, recipe }) => `${name} ${version} ${recipe}`).toSorted(),
    );
  });

  it('the bundle keeps its runtime, and has everything for a cluster', async () => {
    const index = await readIndex(recorded('bundle'));
    const kept = releaseFrom('go', release('1.36.3'), { ...index, source: 'go' });
    const names = index.artifacts.map(({ name }) => name);
    expect(() => checkIndex('bundle', index, { kubernetes: '1.36.3', names })).not.toThrow();
    expect(kept.versions).toMatchObject(CHOSEN);
    expect(names.map((name) => artifactVersion(kept, name))).toEqual(index.artifacts.map(({ version }) => version));
  });

  it('the reviewed plan has its worker on hold, and still belongs to its cluster file', async () => {
    const plan = await readReviewedPlan(recorded('held-plan.json'), signal);
    expect(plan.held).toEqual([{ node: 'w-1', waiting: ['change the settings of the kubelet'] }]);
    expect((await readClusterFile(recorded('held.yaml'))).desired).toBe(plan.desired);
  });
});

describe('what kubewright 0.5.0 wrote in a cluster', () => {
  function boardWith(name: string): DraftBoard {
    const configMaps = Object.fromEntries(configMapsOf(textOf(name)));
    return new DraftBoard(withCluster(runningSnapshot(clusterOf(plainEntry)), () => ({ configMaps })));
  }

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
