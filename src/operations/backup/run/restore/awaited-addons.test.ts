import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { ADDON_LABEL, addonRecordName } from '../../../../addons/facts/addon-records.ts';
import { loadCluster } from '../../../../spec/load-cluster.ts';
import { clusterText, loadOptions } from '../../../../spec/testing/cluster-texts.ts';
import { awaitedAddons } from './awaited-addons.ts';
import { readBackupObjects } from './backup-objects.ts';

type Bytes = Buffer | string;
const joined = (...parts: readonly Bytes[]): Buffer => Buffer.concat(parts.map((part) => Buffer.from(part)));
const PAGE = 16_384;

/** A field of Protocol Buffers. Its length always takes two bytes. */
function field(number: number, ...parts: readonly Bytes[]): Buffer {
  const bytes = joined(...parts);
  return joined(Buffer.from([number * 8 + 2, 128 + (bytes.length % 128), bytes.length >> 7]), bytes);
}

/** A leaf of bbolt. */
function leaf(entries: readonly (readonly [Buffer, Buffer])[], flags: number): Buffer {
  const head = Buffer.alloc(16 + 16 * entries.length);
  head.writeUInt16LE(2, 8);
  head.writeUInt16LE(entries.length, 10);
  return entries.reduce<Buffer>((page, [key, value], index) => {
    const at = 16 + 16 * index;
    [flags, page.length - at, key.length, value.length].forEach((each, n) => page.writeUInt32LE(each, at + 4 * n));
    return joined(page, key, value);
  }, head);
}

function snapshotOf(objects: readonly (readonly [path: string, object: Bytes])[]): Buffer {
  const revisions = objects.map(
    ([path, object]) =>
      [Buffer.alloc(17), joined(field(1, `/registry/${path}`), field(5, 'k8s\0', field(2, object)))] as const,
  );
  const file = Buffer.alloc(3 * PAGE);
  [0xed0cdaed, 2, PAGE, 0, 2].forEach((each, n) => file.writeUInt32LE(each, 16 + 4 * n));
  leaf([[joined('key'), joined(Buffer.alloc(16), leaf(revisions, 0))]], 1).copy(file, 2 * PAGE);
  return file;
}

function record(addon: string, ...workloads: readonly string[]): readonly [string, Buffer] {
  const entry = (key: string, value: Bytes): Buffer => joined(field(1, key), field(2, value));
  const listing = workloads.map((each) => `apps/v1\t${each.replaceAll(' ', '\t')}\n`).join('');
  const map = joined(
    field(1, field(11, entry(ADDON_LABEL, addon))),
    field(2, entry('about', JSON.stringify({ type: 'manifests', namespace: 'kube-system' }))),
    field(3, entry('objects', gzipSync(listing))),
  );
  return [`configmaps/kube-system/${addonRecordName(addon)}`, map];
}

const SPEC = `network: { plugin: addon }
addons:
  manifests:
    net: { path: a, namespace: net, networkPlugin: true }
    coredns: { path: a, namespace: kube-system, timeoutSeconds: 77 }
    unawaited: { path: a, namespace: kube-system, wait: false }
    later: { path: a, namespace: kube-system }
    shop: { path: a, namespace: shop }`;

it('a restore waits for the workloads that the snapshot has of the plugin and of add-ons in kube-system', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'kw-awaited-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const workloads = [
    ...['daemonsets/net/agent', 'deployments/kube-system/coredns', 'statefulsets/kube-system/db'],
    ...['deployments/kube-system/other', 'deployments/shop/web'],
  ];
  const snapshot = snapshotOf([
    record('net', 'DaemonSet net agent'),
    record('coredns', 'Deployment kube-system coredns', 'Deployment kube-system gone', 'StatefulSet kube-system db'),
    record('unawaited', 'Deployment kube-system other'),
    record('shop', 'Deployment shop web'),
    ...workloads.map((path) => [path, ''] as const),
  ]);
  await writeFile(join(folder, 'db'), snapshot);
  const objects = await readBackupObjects(join(folder, 'db'), new AbortController().signal);
  const result = loadCluster(clusterText({ spec: SPEC }), 'cluster.yaml', loadOptions);
  expect(result.ok ? awaitedAddons(result.cluster.addonSpecs!, objects) : result.problems).toMatchObject([
    { addon: 'coredns', deadlineSeconds: 77, workloads: [{ kind: 'Deployment', name: 'coredns' }] },
    { addon: 'net', workloads: [{ kind: 'DaemonSet', namespace: 'net', name: 'agent' }] },
  ]);
});
