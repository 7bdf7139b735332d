import { pollUntil } from '../../../src/util/poll.ts';
import { mustKubewright } from '../kubewright.ts';
import { ask, askEach, read } from '../on-machine.ts';
import type { Machine } from '../test-lab.ts';
import { followAdvice } from './follow-advice.ts';
import { KUBECTL, type Damage } from './list-damages.ts';

export interface Ward {
  readonly machines: readonly Machine[];
  readonly clusterFile: string;
}

export interface Tried {
  readonly damage: string;
  readonly group: string;
  /** `person`: the advice has ended with a step for a person. `harmless` does not count. */
  readonly result: 'repaired' | 'person' | 'failed' | 'harmless';
  readonly cause: string;
  readonly reportSeconds: number;
  readonly commands: readonly string[];
  /** Promises that kubewright has broken on the way. */
  readonly faults: readonly string[];
}

/** The controllers are not listed, because they end by design when they lose their lease. */
const OWN_PROCESSES = `systemctl show -p MainPID --value kubelet containerd
crictl ps -q --name '^(etcd|kube-apiserver)$' | sort`;
/** The second one stands for an emptyDir, which a restore does not keep. */
const VOLUMES = ['/srv/kept-volume', '/var/lib/kubelet/kept-volume'];
const OF_NODES = ['metadata.uid', 'metadata.labels.kept', 'metadata.annotations.kept', 'spec.taints[?(@.key=="kept")]'];
const NODES = `${KUBECTL} get nodes -o jsonpath='${OF_NODES.map((field) => `{.items[*].${field}}`).join(' ')}'`;
const KEPT = `${NODES}; ${KUBECTL} get configmap kept -o name`;

/** Makes the things that no repair may lose: an object, marks on each node, and the folders of volumes. */
export async function leaveKeepsakes({ machines }: Ward): Promise<void> {
  await askEach(machines, (machine) => read(machine, `mkdir -p ${VOLUMES.join(' ')}`));
  const marks = { label: 'kept=yes', annotate: 'kept=yes', taint: 'kept=yes:PreferNoSchedule' };
  for (const [verb, mark] of Object.entries(marks))
    await read(machines[0]!, `${KUBECTL} ${verb} nodes --all --overwrite ${mark}`);
  await read(machines[0]!, `${KUBECTL} create configmap kept || :`);
}

/** Whether all nodes are Ready, and all pods of the add-ons. It does not ask kubewright. */
async function serves(controlPlane: Machine): Promise<boolean> {
  const ready = `{range .items[*]}{.status.conditions[?(@.type=="Ready")].status} {end}`;
  const asked = await ask(controlPlane, `${KUBECTL} get nodes,pods -A -o jsonpath='${ready}'`);
  return asked.exitCode === 0 && !/False|Unknown/.test(asked.stdout);
}

/** These would keep the driver from making another damage. */
const latenessOf = ({ name }: Damage): number => (/cluster-admins/.test(name) ? 2 : Number(/ Namespace /.test(name)));

/** Returns the `state` of each damage, before anything has started again. */
export async function inflict(...damages: readonly Damage[]): Promise<ReadonlyMap<Damage, string>> {
  const states = new Map<Damage, string>();
  for (const damage of damages.toSorted((a, b) => latenessOf(a) - latenessOf(b))) {
    await read(damage.machine, damage.shell);
    states.set(damage, (await ask(damage.machine, damage.state)).stdout);
  }
  const ofObject = damages.find(({ effect }) => effect === 'new-pods');
  // This fails if the damage has taken the rights of admin.conf.
  // Pods of a node that the other damage has stopped do not end.
  const pods = 'delete pods --grace-period=1 --timeout=20s';
  if (ofObject !== undefined)
    await ask(
      ofObject.machine,
      `${KUBECTL} -n kube-system ${pods} -l '!tier'; ${KUBECTL} -n kube-flannel ${pods} --all`,
    );
  for (const verb of ['cut', 'start'])
    for (const { machine } of damages.filter(({ effect }) => effect === 'boot'))
      await mustKubewright(['lab', verb, `${machine.lab}/${machine.name}`]);
  return states;
}

export function servesSoon(controlPlane: Machine): Promise<boolean> {
  const late = { what: 'the cluster to serve', deadlineMs: 60_000, everyMs: 2000 };
  return pollUntil(async () => (await serves(controlPlane)) || undefined, late).catch(() => false);
}

/** Damages a healthy cluster, and follows kubewright's advice. `onOutput` gets all that kubewright has printed. */
export async function tryDamage(damage: Damage, ward: Ward, onOutput: (text: string) => void): Promise<Tried> {
  const { machines, clusterFile } = ward;
  const witness = machines[0]!;
  const others = machines.filter(({ name }) => name !== damage.subject);
  const processes = (): Promise<ReadonlyMap<string, string>> => askEach(others, (each) => read(each, OWN_PROCESSES));
  const [kept, before] = await Promise.all([read(witness, KEPT), processes()]);
  await inflict(damage);
  const { report, reportSeconds, commands, isHealthy, lastAdvice, output } = await followAdvice(clusterFile);
  onOutput(output);
  const errors = report.findings.filter(({ severity }) => severity === 'error');
  const [cause] = errors;
  const about = { damage: damage.name, group: damage.group, reportSeconds: Math.round(reportSeconds), commands };
  if (report.ok) {
    const isWell = await servesSoon(witness);
    await ask(damage.machine, damage.undo);
    return {
      ...about,
      result: isWell ? 'harmless' : 'failed',
      cause: '',
      faults: isWell ? [] : ['verify found nothing'],
    };
  }
  const after = await processes();
  const isRestored = commands.some((command) => command.includes(' restore '));
  const volumes = await askEach(machines, (each) => ask(each, `ls ${VOLUMES.slice(0, isRestored ? 1 : 2).join(' ')}`));
  const said = cause === undefined ? '' : [cause.node, cause.title, ...cause.evidence].join(' ');
  const faults = [
    ...(said.includes(damage.subject) ? [] : [`the first finding does not name ${damage.subject}`]),
    ...errors.flatMap(({ node = damage.subject, code }) => (node === damage.subject ? [] : `${code} blames ${node}`)),
    ...others.flatMap(({ name }) =>
      isRestored || before.get(name) === after.get(name) ? [] : `${name} has restarted`,
    ),
    ...[...volumes].flatMap(([name, { exitCode }]) => (exitCode === 0 ? [] : `${name} has lost its volume`)),
    ...(isHealthy && !isRestored && (await read(witness, KEPT)) !== kept
      ? ['an object or a mark of a node is lost']
      : []),
  ];
  const isForPerson = lastAdvice !== '' && !lastAdvice.startsWith('kubewright ') && commands.length === 0;
  return {
    ...about,
    result: isHealthy ? 'repaired' : isForPerson ? 'person' : 'failed',
    cause: cause?.title ?? '',
    faults,
  };
}
