import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { makeCompany } from '../../../../test/lab-support/company-ca.ts';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { contextOf, podSettingsOf, type Cluster, type NodeContext } from '../../../model/cluster.ts';
import { controlPlaneComponents } from '../../../model/control-plane-components.ts';
import { podNameServers } from '../../../model/dns-cache.ts';
import { NO_FEATURES } from '../../../model/features.ts';
import { settingsTree } from '../../../planners/documents/shared-text.ts';
import { apiServerFiles } from '../../../planners/files/api-server.ts';
import { wantedCommand } from '../../../planners/settings/static-pod-command.ts';
import { applyOn } from '../../../sim/deployment.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { isWhole } from '../../../sim/testing/sweep-points.ts';
import type { Fields } from '../../../util/fields.ts';
import { mergeTrees } from '../../../util/merge-trees.ts';
import { runDetails } from '../../../util/testing/run-details.ts';
import { completedFile, edited, load } from '../testing/adopting.ts';
import { anySpecWith, fileText } from '../testing/any-file.ts';
import { makeByKubeadm } from '../testing/foreign-world.ts';

vi.setConfig({ testTimeout: 1_200_000 });

const { folder, first } = makeCompany(mkdtempSync(join(tmpdir(), 'kw-company-')));
afterAll(() => rmSync(folder, { recursive: true }));
const anySpec = anySpecWith({
  certificate: { content: readFileSync(first.chain, 'utf8') },
  key: { fromFile: first.key },
});

const overrides = (later: string, word: string): boolean =>
  ['--bind-address=', '--listen-metrics-urls='].some((flag) => later.startsWith(flag) && word.startsWith(flag));

/** A flag that repeats its field has no effect, and `--v` is the same as a field. */
function kubeletOf({ node, wide }: NodeContext): object {
  const all = node.kubeletArgs?.openFor(node.name) ?? [];
  const verbosity = all
    .filter(({ name }) => name === 'v')
    .map(({ value }) => ({ logging: { verbosity: Number(value) } }));
  const shared = settingsTree(wide.kubeletConfig) as unknown as Fields;
  const fields = [node.kubeletConfig.openFor(node.name), ...verbosity].reduce<Fields>(
    (a, b) => mergeTrees(a, b),
    shared,
  );
  const asFlags = Object.entries(fields).map(([name, value]) => `${name}=${String(value)}`.toLowerCase());
  const flags = all.filter(
    ({ name, value }) => name !== 'v' && !asFlags.includes(`${name.replaceAll('-', '')}=${value}`),
  );
  return { fields, flags };
}

/** The settings that nodes store, wherever the file has them. Two files may name the same content differently. */
function storedSettings(cluster: Cluster): object {
  const { wide } = cluster;
  const { podCIDR, nodePodPrefix, serviceCIDR, dnsDomain } = wide.network;
  const files = [...(wide.files ?? []), ...apiServerFiles(wide, NO_FEATURES)];
  const contentOf = (word: string): string =>
    word.replace(/(?<==)\/etc\/kubewright\/.*/, (path) =>
      JSON.stringify(parse(files.find((file) => file.path === path)?.text ?? path)),
    );
  const nodes = cluster.nodes.map((node) => ({
    ...kubeletOf(contextOf(cluster, node)),
    pods: (node.role === 'worker' ? [] : controlPlaneComponents).map((component) => ({
      ...podSettingsOf(node, component),
      command: wantedCommand(component, contextOf(cluster, node), { found: [], defaults: NO_FEATURES })
        .filter((word, index, all) => !all.slice(index + 1).some((later) => overrides(later, word)))
        .map(contentOf)
        .toSorted(),
    })),
  }));
  const { certSANs, keyType, validityPeriod, isSchedulable, clusterInfo, kubeProxyMode, registries } = wide;
  return {
    ...{ certSANs, keyType, validityPeriod, isSchedulable, clusterInfo, kubeProxyMode, registries, nodes },
    ...{ podCIDR, nodePodPrefix, serviceCIDR, dnsDomain },
    nameServers: podNameServers(wide),
    companyCa: wide.companyCa,
    kubeProxy: settingsTree(wide.kubeProxyConfig),
  };
}

const onlyNodes = await load(fileText({}));

type Mutant = (completed: LoadedCluster) => Promise<LoadedCluster>;

async function givesBack(spec: Fields, mutant: Mutant = async (same) => same): Promise<void> {
  const file = await load(fileText(spec));
  const world = new SimWorld(file.cluster, new VirtualClock());
  expect((await applyOn(world, file)).outcome?.failed).toEqual([]);
  makeByKubeadm(world, file.cluster);
  for (const given of [onlyNodes, file]) {
    const { cluster } = await mutant(await completedFile(world, given));
    expect(storedSettings(cluster)).toEqual(storedSettings(file.cluster));
  }
}

it('accepts the nodes that kubeadm makes from any cluster file, and gives back the settings that they store', async () => {
  const property = fc.property(anySpec, (spec) => givesBack(spec));
  await expect(fc.assert(property, { numRuns: isWhole ? 200 : 12, endOnFailure: true })).resolves.toBeUndefined();
});

it('does not if a mutant forgets the variables of the scheduler', async () => {
  const path = ['spec', 'controlPlane', 'scheduler', 'env'];
  const mutant: Mutant = (file) => edited(file, (document) => document.hasIn(path) && document.deleteIn(path));
  const property = fc.property(anySpec, (spec) => givesBack(spec, mutant));
  const { errorInstance } = await runDetails(property, { numRuns: 12, endOnFailure: true });
  expect(errorInstance).toHaveProperty('expected', expect.anything());
  expect(JSON.stringify(errorInstance)).toContain('GOGC');
});
