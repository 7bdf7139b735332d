import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { hasPreflight } from '../../src/facts/ledger/ledger-facts.ts';
import { parseLedger } from '../../src/facts/ledger/parse-ledger.ts';
import { oldRecord } from '../../src/facts/node-record.ts';
import { configMapsOf } from '../../src/facts/observe/parse-cluster.ts';
import { parseLock } from '../../src/facts/observe/parse-lock.ts';
import { parseLockFile } from '../../src/hosts/run-outcome.ts';
import { appliedSettings, defaultsOfCluster } from '../../src/planners/changes/cluster-record.ts';
import { DraftBoard } from '../../src/planners/board/draft-board.ts';
import { decideWhatGoes } from '../../src/planners/reset/what-goes.ts';
import { clusterOf, plainEntry } from '../../src/planners/testing/any-cluster.ts';
import { runningSnapshot, withCluster } from '../../src/planners/testing/running.ts';
import { sha256 } from '../../src/util/sha256.ts';

const recorded = (name: string): string => readFileSync(join(import.meta.dirname, 'recorded', name), 'utf8');

describe('files that kubewright 0.1.0 wrote on a node', () => {
  it('the ledger tells reset what to remove and what to restore', () => {
    const ledger = parseLedger(recorded('node/ledger-state.txt'));
    expect(hasPreflight(ledger)).toBe(true);
    expect(ledger.claim?.cluster).toBe('kwfirst');
    expect(Object.fromEntries(decideWhatGoes(ledger).items.map((item) => [item.path, item]))).toMatchObject({
      '/etc/crictl.yaml': { what: 'file', existed: true, was: 'file 640 root:root', backup: sha256('theirs\n') },
      '/etc/systemd/system/kubelet.service': { what: 'file', existed: false },
      '/etc/cni': { what: 'tree', existed: false },
    });
  });

  it('a lock holds until it expires or is released, and keeps its number', () => {
    const [held, released] = [recorded('node/lock-held.json').trim(), recorded('node/lock-released.json').trim()];
    const holder = parseLockFile(held, 'cp-1');
    expect(holder.owner).toMatch(/^user@workstation pid \d+$/);
    const sinceSeconds = Math.floor(Date.parse(holder.since) / 1000);
    expect(parseLock(`${held}\n${sinceSeconds}`)).toEqual({ ...holder, token: 1, isHeld: true });
    expect(parseLock(`${held}\n${sinceSeconds + 3600}`)).toMatchObject({ token: 1, isHeld: false });
    expect(parseLock(`${released}\n${sinceSeconds}`)).toMatchObject({ token: 1, runId: holder.runId, isHeld: false });
  });
});

describe('objects that kubewright 0.1.0 wrote in a cluster', () => {
  const configMaps = Object.fromEntries(configMapsOf(recorded('objects/applied-settings.json')));

  it('the ConfigMap has the applied settings, and means the first defaults', () => {
    const board = new DraftBoard(withCluster(runningSnapshot(clusterOf(plainEntry)), () => ({ configMaps })));
    expect(appliedSettings(board)).toEqual({
      networkPlugin: 'flannel',
      kubelet: { maxPods: 120 },
      kubeProxy: { conntrack: { tcpCloseWaitTimeout: '30m' } },
    });
    expect(defaultsOfCluster(board)).toEqual(new Set());
  });

  it('the annotations of a Node name the labels and taints that kubewright has set', () => {
    const annotations = JSON.parse(recorded('objects/node-annotations.json')) as Record<string, string>;
    expect(oldRecord({ isControlPlane: false, annotations }, configMaps)).toEqual({
      labels: ['disk', 'rack'],
      taints: ['example.com/dedicated:PreferNoSchedule'],
    });
  });
});
