import { beforeAll, expect, it } from 'vitest';
import { productSurface } from '../../scripts/released/product-surface.ts';
import { readRecords } from '../../scripts/released/records.ts';
import { findLosses, type Surface } from '../../scripts/released/surface.ts';

/** Its pattern grows with each minor version. Patterns are compared as text, so it has its own test. */
const VERSION = 'file.spec.kubernetes.version string';
const LOAD_TIMEOUT_MS = 120_000;

const records = readRecords();
const released = records.filter(([name]) => name !== VERSION);
let today: Surface;

beforeAll(async () => {
  today = await productSurface();
}, LOAD_TIMEOUT_MS);

it('keeps the commands, flags, schemas, codes and library types of every release', () => {
  expect([...new Set(findLosses(released, today))]).toEqual([]);
});

it('accepts the minor versions of Kubernetes of every release', () => {
  const recorded = records.filter(([name]) => name === VERSION).join();
  const minors = recorded.replaceAll('\\', '').match(/1\.\d\d/g)!;
  const trait = today.find(([name]) => name === VERSION)!.find((text) => text.startsWith('!pattern '))!;
  const pattern = new RegExp(trait.replace('!pattern ', ''));
  const versions = minors.flatMap((minor) => [`${minor}.3`, `v${minor}.3`]);
  expect(versions.filter((version) => !pattern.test(version))).toEqual([]);
});

it.for([
  'json Rule.isMended',
  'json Event<step.failed>.hint',
  'file.spec.nodes[].name string',
  'kubewright lab up',
  'kubewright audit --explain',
  'error locked',
  'audit shared-advertise-address',
  'library apply(1).onEvent',
])('notices a mutant without %s', (lost) => {
  const mutant = today.filter(([name]) => name !== lost);
  expect(findLosses(released, mutant)).toContain(`${lost}: is gone`);
});
