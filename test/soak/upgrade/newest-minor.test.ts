import { live } from '../../lab-support/lives/live.ts';
import type { Operation } from '../../lab-support/lives/operation.ts';
import { upgrade } from '../../lab-support/lives/operations/maintenance.ts';
import { add, create } from '../../lab-support/lives/operations/nodes.ts';

const [OLDER, NEWER] = ['1.37.3', '1.38.0'];
/** Both have this minor version of etcd, and a rollback keeps the patch release. */
const ETCD = '3.7.5';
const forward = upgrade(NEWER, ETCD);

const allowing = (code: string, name: string, operation: Operation): Operation => ({
  ...operation,
  name,
  prepare: async (cluster, draw) => ({
    ...(await operation.prepare(cluster, draw)),
    words: ['--yes', '--allow', code],
  }),
});

const operations = [
  create(['cp-1', 'cp-2', 'cp-3', 'w-1'], () => ({ kubernetes: { version: OLDER } })),
  forward,
  allowing('downgrade', `roll back to ${OLDER}`, upgrade(OLDER, ETCD)),
  allowing(`upgrade-again=${NEWER}`, 'upgrade again', forward),
  add('control-plane'),
];

live({
  name: 'newest-minor',
  lab: { name: 'kwnewest', subnet: '10.88.198.0/24', controlPlanes: 4, workers: 1 },
  stages: operations.map((operation) => [{ ...operation, isInterruptible: false }]),
});
