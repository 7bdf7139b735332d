import { expect, it } from 'vitest';
import { kindOf } from './kinds.ts';
import { actionExamples } from './testing/action-examples.ts';

it('only repairs of a cluster that is down restart a part of a control plane without declaring it', () => {
  const restarting = actionExamples.filter((action) =>
    /etcd|kube-apiserver|kube-controller-manager|kube-scheduler|control plane/.test(
      kindOf(action).details().restarts ?? '',
    ),
  );
  const silent = restarting.filter((action) => kindOf(action).disrupts().length === 0);
  expect(new Set(silent.map(({ kind }) => kind))).toEqual(
    new Set(['certificates-written', 'etcd-alone', 'etcd-set-aside', 'node-started']),
  );
  expect(restarting.length).toBeGreaterThan(silent.length);
});
