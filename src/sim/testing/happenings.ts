import { KUBELET_CONFIG, manifestPath } from '../../facts/kubernetes-paths.ts';
import { withFields, withValue } from '../../planners/documents/yaml-edit.ts';
import { KUBELET_UNIT } from '../../planners/files/kubelet.ts';
import { withApps, withLevel, type App } from '../pods/pod-state.ts';
import { settleWorld } from '../sim-controllers.ts';
import { changePods } from '../sim-pods.ts';
import type { SimWorld } from '../sim-world.ts';
import type { Happening, WorkloadEvent } from './any-workload-history.ts';
import { workerAt, type WorkloadFile } from './workload-files.ts';
import type { HandEdit } from './workload-judge.ts';

const SYSCTL = 'net.core.somaxconn';

const HAPPENINGS: readonly Happening['is'][] = ['hand edit', 'webhook', 'pod security', 'dies', 'fix'];

export const isHappening = (event: WorkloadEvent): event is Happening => HAPPENINGS.some((is) => is === event.is);

/** Does nothing if the cluster has a workload of that name. */
function install(world: SimWorld, app: App): void {
  changePods(world, (state) => (state.apps.some(({ name }) => name === app.name) ? state : withApps(state, app)));
}

/** Each control plane has room for one pod of the database. */
export function installFirstApps(world: SimWorld): void {
  const nodes = world.servers().map(({ name }) => name);
  const replicas = nodes.length;
  install(world, { name: 'cart', namespace: 'shop', replicas: 3, memoryMiB: 400, minAvailable: 2 });
  install(world, { name: 'db', namespace: 'data', replicas, memoryMiB: 1800, minAvailable: replicas - 1, nodes });
}

function editFile(world: SimWorld, edit: HandEdit, change: (text: string) => string | undefined): HandEdit | undefined {
  const machine = world.machine(edit.node);
  const [text, file] = [machine.text(edit.path), machine.file(edit.path)];
  if (!machine.isUp || file.type !== 'file' || text.includes(edit.word)) return undefined;
  machine.write(edit.path, change(text) ?? text, file);
  if (edit.path === KUBELET_CONFIG) machine.start(KUBELET_UNIT);
  settleWorld(world);
  return edit;
}

function editByHand(event: Happening & { is: 'hand edit' }, world: SimWorld, file: WorkloadFile): HandEdit | undefined {
  if ('worker' in event) {
    const node = workerAt(file, event.worker);
    const [word, value] = event.of === 'sysctls' ? ['allowedUnsafeSysctls', [SYSCTL]] : ['registryPullQPS', 50];
    const edit = editFile(world, { node, path: KUBELET_CONFIG, word }, (text) => withFields(text, { [word]: value }));
    if (edit !== undefined && event.of === 'sysctls')
      install(world, { name: 'proxy', namespace: 'edge', replicas: 1, memoryMiB: 100, nodes: [node], sysctl: SYSCTL });
    return edit;
  }
  const place = { node: 'cp-1', path: manifestPath('kube-apiserver') };
  const command = [...world.machine('cp-1').command('kube-apiserver'), '--event-ttl=2h'];
  const [word, field, value] =
    event.of === 'flag' ? ['event-ttl', 'command', command] : ['GOGC', 'env', [{ name: 'GOGC', value: '50' }]];
  return editFile(world, { ...place, word }, (text) => withValue(text, `spec.containers.0.${field}`, value));
}

/** Returns the value that a person has written into a file, if any. */
export function happen(event: Happening, world: SimWorld, file: WorkloadFile): HandEdit | undefined {
  switch (event.is) {
    case 'hand edit':
      return editByHand(event, world, file);
    case 'webhook': {
      const webhook = { exempts: event.isExempt === true ? ['policy'] : [] };
      const [{ replicas }, minAvailable] = [event, event.hasBudget === true ? 1 : undefined];
      // Its pods come first, because the webhook may have to admit them.
      install(world, { name: 'guard', namespace: 'policy', replicas, memoryMiB: 100, minAvailable });
      changePods(world, (state) => ({
        ...state,
        apps: state.apps.map((app) => (app.name === 'guard' ? { webhook, ...app } : app)),
      }));
      break;
    }
    case 'pod security':
      // The pods of `cart` come before its own in every list.
      install(world, { name: 'legacy', namespace: 'shop', replicas: 2, memoryMiB: 100, isPrivileged: true });
      changePods(world, (state) => withLevel(state, 'shop', 'baseline'));
      break;
    case 'dies':
      world.machine(workerAt(file, event.worker)).cut();
      break;
    case 'fix':
      for (const machine of file.workers.map((number) => world.machine(`w-${number}`)))
        if (!machine.isUp) machine.boot();
      if (world.cluster !== undefined) changePods(world, (state) => withLevel(state, 'shop', 'privileged'));
      break;
  }
  return undefined;
}
