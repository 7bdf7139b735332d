import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { defaultVersion, knownVersions } from '../../src/catalogue/catalogue.ts';
import type { Check, VitestCheck } from './check.ts';
import { NO_LAB_TESTS } from './no-lab-tests.ts';
import { ensureRelease, type Tier } from './tiers.ts';

/** The lab from which tests with default settings start. See `test/lab-support/saved-cluster.ts`. */
export const SAVED_LAB_NAME = 'kwsaved';

interface Needs {
  /** Releases of Kubernetes to build, besides the default one. */
  readonly releases?: readonly string[];
  /** QEMU. */
  readonly vm?: true;
  /** buildah. */
  readonly image?: true;
  /** A new cluster with the settings of the end-to-end tests. */
  readonly sharedCluster?: true;
}

/** What a long test needs besides a lab and the default release. Most tests need no line here. */
export const NEEDS: Readonly<Record<string, Needs>> = {
  'access/api-access': { releases: ['1.36.8'] },
  'adopt/ipvs': { vm: true },
  'audit/corruptions': { sharedCluster: true },
  'charts/presets': { vm: true },
  'conformance/all': { releases: ['1.36.8'] },
  'damage/advice': { sharedCluster: true },
  'damage/guards': { releases: ['1.36.8'] },
  'install/cluster': { image: true },
  'install/executable': { image: true },
  'interruptions/killed-founding': { releases: ['1.36.8'] },
  'lives/adoption': { releases: ['1.36.8'] },
  'lives/nodes': { releases: ['1.36.8', '1.37.3'] },
  'network/firewalled-ipvs': { vm: true },
  'network/ipvs': { vm: true },
  'nodes/other-worker': { releases: ['1.36.8'] },
  'nodes/upkeep': { sharedCluster: true },
  'outages/power-cut': { sharedCluster: true },
  'releases/catalogue': { releases: knownVersions() },
  'releases/first-release': { releases: ['1.36.8'] },
  'settings/first-day': { releases: ['1.36.8'] },
  'systems/cloud-image': { vm: true },
  'systems/lab-host': { vm: true },
  'systems/publishers-stages': { releases: ['1.36.8'] },
  'systems/virtual-machine': { vm: true },
  'upgrade/canary': { releases: ['1.37.3'] },
  'upgrade/etcd-folder': { releases: ['1.37.3'] },
  'upgrade/newest-minor': { releases: ['1.37.3', '1.38.0'] },
  'upgrade/next-minor': { releases: ['1.37.3'] },
  'upgrade/plain-kubeadm': { releases: ['1.36.8'] },
  'upgrade/rollback': { releases: ['1.37.3'] },
  'upgrade/rollback-one-node': { releases: ['1.37.3'] },
  'upgrade/rollback-small': { releases: ['1.35.12', '1.36.8'] },
  'upgrade/troubled': { releases: ['1.37.3'] },
  'upgrade/two-minors': { releases: ['1.35.12', '1.36.8', '1.37.3'] },
  'upgrade/workloads': { releases: ['1.37.3'] },
};

/** Every point of the crash sweep, and many cases of the planners' properties. `make test` takes only a few. */
const sweep: VitestCheck = {
  name: 'simulation/sweep',
  vitestProject: 'unit',
  files: ['src/'],
  env: { KUBEWRIGHT_SWEEP: 'all' },
};

/** Follows our advice for every pair of simulated faults. */
const pairs: VitestCheck = {
  name: 'simulation/pairs',
  vitestProject: 'unit',
  files: ['src/sim/advice.test.ts'],
  env: { KUBEWRIGHT_SWEEP: 'all', KUBEWRIGHT_TEST_PAIRS: '1/1' },
};

/** `make test` skips the releases that are not in the cache. */
const catalogue: VitestCheck = {
  name: 'releases/catalogue',
  vitestProject: 'artifacts',
  files: ['test/artifacts/releases.test.ts'],
};

/** Each file `test/soak/TOPIC/NAME.test.ts` is the check `TOPIC/NAME`, so that an interruption loses only one file. */
function soakChecks(): readonly VitestCheck[] {
  const paths = readdirSync(join(import.meta.dirname, '../../test/soak'), { recursive: true, encoding: 'utf8' });
  const files = paths.filter((path) => path.endsWith('.test.ts')).sort();
  const ofFiles = files.map((file): VitestCheck => {
    const name = file.replace('.test.ts', '');
    const env = { KUBEWRIGHT_TEST_ALONE: NEEDS[name]?.sharedCluster ? '0' : '1' };
    const path = `test/soak/${file}`;
    return { name, vitestProject: NO_LAB_TESTS.includes(path) ? 'soak-no-lab' : 'soak', files: [path], env };
  });
  return [sweep, pairs, catalogue, ...ofFiles];
}

const topicOf = (name: string): string => name.split('/')[0] ?? name;

/** The names of the long tests of a topic, of one test, or of all. Empty for an unknown word. */
export function soakNames(wanted?: string): readonly string[] {
  const names = soakChecks().map(({ name }) => name);
  return names.filter((name) => wanted === undefined || wanted === name || wanted === topicOf(name));
}

export function soakTopics(): readonly string[] {
  return [...new Set(soakNames().map(topicOf))].sort();
}

/** The tiers that run these tests, and prepare only what they need. */
export function soakTiers(names: readonly string[]): readonly Tier[] {
  const checks = soakChecks().filter(({ name }) => names.includes(name));
  const ofProject = (project: string): readonly Check[] =>
    checks.filter(({ vitestProject }) => vitestProject === project);
  const needs = checks.filter(({ vitestProject }) => vitestProject !== 'unit').map(({ name }) => NEEDS[name] ?? {});
  const versions = new Set(needs.flatMap(({ releases = [] }) => [defaultVersion, ...releases]));
  const preparations = [...versions].map(ensureRelease);
  if (needs.some(({ vm }) => vm)) preparations.push({ name: 'install QEMU', command: ['scripts/setup.sh', 'vm'] });
  if (needs.some(({ image }) => image))
    preparations.push({ name: 'install buildah', command: ['scripts/setup.sh', 'image'] });
  return [
    { name: 'sweep', atOnce: 1, checks: ofProject('unit') },
    { name: 'ready', atOnce: 1, blocking: true, checks: preparations },
    { name: 'artifacts', atOnce: 1, checks: [...ofProject('artifacts'), ...ofProject('soak-no-lab')] },
    { name: 'soak', atOnce: 1, onTheLab: true, checks: ofProject('soak') },
  ];
}
