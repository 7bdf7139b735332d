import { expect, it } from 'vitest';
import { judgeAdmissions, type Admissions } from './admission.ts';

it.each([
  [{ operator: 'Exists' }, 0],
  [{ operator: 'Exists', tolerationSeconds: 60 }, 1],
  [{ operator: 'Exists', effect: 'NoSchedule' }, 1],
])('a new NoExecute taint and the toleration %o end %i pods', (toleration, ended) => {
  const pod = { namespace: 'shop', name: 'db', sort: 'plain', requests: {}, tolerations: [toleration] };
  const given = { node: { name: 'w-1', taints: [] }, pods: [pod], restarts: false, staticPods: [] };
  const taints = [{ key: 'gpu', effect: 'NoExecute' }];
  expect(judgeAdmissions({ ...given, taints } as unknown as Admissions).concerns).toHaveLength(ended);
});
