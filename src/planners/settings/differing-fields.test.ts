import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { recorded } from '../../facts/testing/recorded-answers.ts';
import { NO_FEATURES } from '../../model/features.ts';
import type { Fields } from '../../util/fields.ts';
import { constant } from '../../model/scope.ts';
import { clusterConfiguration, kubeProxyConfiguration, kubeletConfiguration } from '../documents/kubeadm-shared.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../testing/any-cluster.ts';
import { differingFields } from './differing-fields.ts';
import { kubeProxyZeros } from './kube-proxy-zeros.ts';
import { kubeletZeros } from './kubelet-zeros.ts';

interface ConfigMaps {
  readonly items: readonly {
    readonly metadata: { readonly name: string };
    readonly data: Readonly<Record<string, string>>;
  }[];
}

/** A ConfigMap entry that kubeadm wrote in a lab cluster. */
const written = (name: string, entry: string): Fields =>
  parse(
    (JSON.parse(recorded('cluster')['system'] ?? '') as ConfigMaps).items.find(({ metadata }) => metadata.name === name)
      ?.data[entry] ?? '',
  ) as Fields;

describe('the configuration that kubelets share', () => {
  const found = written('kubelet-config', 'kubelet');
  const differing = (kubelet: ClusterEntry['kubelet'], change: Fields = {}): readonly string[] =>
    differingFields(
      { ...found, ...change },
      kubeletConfiguration(clusterOf({ ...plainEntry, kubelet }).wide, NO_FEATURES) as unknown as Fields,
      kubeletZeros,
    );

  it('is as kubeadm writes it', () => expect(differing({})).toEqual([]));
  it('says the same in the forms of Go', () =>
    expect(
      differing(
        { syncFrequency: '90s', logging: { verbosity: 2 }, protectKernelDefaults: false },
        {
          syncFrequency: '1m30s',
          logging: { flushFrequency: 0, options: { json: { infoBufferSize: '0' } }, verbosity: 2 },
        },
      ),
    ).toEqual([]));
  it.each<readonly [what: string, fields: readonly string[], kubelet: ClusterEntry['kubelet'], change: Fields]>([
    ['a setting of the file', ['maxPods'], { maxPods: 200 }, {}],
    ['a switch that is on by default', ['serializeImagePulls'], { serializeImagePulls: false }, {}],
    ['a number that is not 0 by default', ['registryPullQPS'], { registryPullQPS: 0 }, {}],
    ['a setting that the file no longer has', ['syncFrequency'], {}, { syncFrequency: '5m0s' }],
    [
      'a setting that somebody has opened',
      ['authentication', 'readOnlyPort'],
      {},
      { readOnlyPort: 10_255, authentication: { anonymous: { enabled: true }, webhook: { enabled: true } } },
    ],
  ])('differs by %s', (_what, fields, kubelet, change) => expect(differing(kubelet, change)).toEqual(fields));
});

describe('the configuration of kube-proxy', () => {
  const found = written('kube-proxy', 'config.conf');
  const differing = (kubeProxy: Fields): readonly string[] =>
    differingFields(
      found,
      kubeProxyConfiguration(clusterOf({ ...plainEntry, kubeProxy }).wide, {
        leaveAlone: constant(true),
        why: '',
      }) as unknown as Fields,
      kubeProxyZeros,
    );

  it('is as kubeadm writes it', () => expect(differing({})).toEqual([]));
  it('differs by a setting of the file', () =>
    expect(differing({ iptables: { minSyncPeriod: '2s' }, conntrack: { tcpEstablishedTimeout: '0s' } })).toEqual([
      'conntrack',
      'iptables',
    ]));
});

it('the configuration of control planes is as kubeadm writes it, but for the names and flags of that cluster', () => {
  const wanted = clusterConfiguration(clusterOf(plainEntry).wide, NO_FEATURES) as unknown as Fields;
  expect(differingFields(written('kubeadm-config', 'ClusterConfiguration'), wanted, () => false)).toEqual([
    'clusterName',
    'controlPlaneEndpoint',
    'controllerManager',
  ]);
});
