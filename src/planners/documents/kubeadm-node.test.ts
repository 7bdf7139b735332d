import { expect, it } from 'vitest';
import { bareHost } from '../../facts/bare-host.ts';
import { contextOf } from '../../model/cluster.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { initConfiguration, joinConfiguration, upgradeConfiguration } from './kubeadm-node.ts';

it.each([
  ['none', 'v2', []],
  ['none', 'v1', ['SystemVerification']],
  ['lxc', 'v2', ['SystemVerification']],
] as const)('with container %s and cgroup %s, kubeadm ignores %j', (container, cgroup, ignorePreflightErrors) => {
  const cluster = clusterOf(plainEntry);
  const context = contextOf(cluster, cluster.nodes[0]!);
  const traits = { platform: { ...bareHost('cp-1').platform, container, cgroup }, sysctls: {} };
  const ignored = { ignorePreflightErrors };
  expect(initConfiguration(context, traits)).toMatchObject({
    nodeRegistration: { ignorePreflightErrors: [...ignorePreflightErrors, 'DirAvailable--var-lib-etcd'] },
  });
  expect(joinConfiguration(context, traits)).toMatchObject({ nodeRegistration: ignored });
  expect(upgradeConfiguration(context, traits)).toMatchObject({ apply: ignored, node: ignored });
});
