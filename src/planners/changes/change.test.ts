import { expect, it } from 'vitest';
import { rejectionOf } from './change.ts';

const rejection = (field: string) => rejectionOf({ change: 'setting', field, wanted: 1, found: 2 });

it.each(['spec.network.mtu', 'spec.controlPlane.etcd.dataDir', 'spec.defaultsOfTomorrow'])(
  'rejects %s, which no planner carries out',
  (field) => {
    expect(rejection(field)).toEqual({
      about: { key: field },
      why: 'kubewright cannot change it on a running cluster',
    });
  },
);

it.each(['spec.defaults', 'spec.controlPlane.etcd.extraArgs', 'spec.kubelet.config.maxPods'])(
  'leaves %s to its planner',
  (field) => {
    expect(rejection(field)).toBeUndefined();
  },
);
