import { writeFileSync } from 'node:fs';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { ask, read } from '../on-machine.ts';
import { kubectl, type OperatorKubectl } from '../operator-kubectl.ts';
import { applyPolicy } from '../pod-reach.ts';
import { PROBE_NAMESPACE, PROBE_PORT, PROBE_RESOURCES, startProbePods } from '../probe-pods.ts';
import type { Attempt } from '../samples.ts';
import type { Machine } from '../test-lab.ts';

const STRANGER = { app: 'stranger' };
const PROBES = { app: 'echo' };
const SERVICE = 'guarded';
const IN_NAMESPACE = ['--namespace', PROBE_NAMESPACE];
/** The service chooses a node for each connection. */
const AT_ONCE = 4;

/** Starts the probe pods behind a service, and a stranger on each node. */
export async function startGuardedPods(operator: OperatorKubectl): Promise<void> {
  await startProbePods(operator);
  const container = {
    name: 'stranger',
    image: release(defaultVersion).images.agnhost,
    args: ['netexec', `--http-port=${PROBE_PORT}`, '--udp-port=-1'],
    resources: PROBE_RESOURCES,
  };
  const pod = { tolerations: [{ operator: 'Exists' }], terminationGracePeriodSeconds: 0, containers: [container] };
  const strangers = { selector: { matchLabels: STRANGER }, template: { metadata: { labels: STRANGER }, spec: pod } };
  const service = { selector: PROBES, ports: [{ port: PROBE_PORT }] };
  const items = [
    { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name: 'stranger' }, spec: strangers },
    { apiVersion: 'v1', kind: 'Service', metadata: { name: SERVICE }, spec: service },
  ];
  const file = `${operator.kubeconfig}.guarded.json`;
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await kubectl(operator, ...IN_NAMESPACE, 'apply', '--filename', file);
  await kubectl(operator, ...IN_NAMESPACE, 'rollout', 'status', 'daemonset/stranger', '--timeout=120s');
}

/** Lets only probe pods reach probe pods. */
export async function guardPods(operator: OperatorKubectl): Promise<void> {
  const podSelector = { matchLabels: PROBES };
  await applyPolicy(operator, SERVICE, { podSelector, ingress: [{ from: [{ podSelector }] }] });
}

/** The addresses of the pods of one DaemonSet, by node. */
export async function podAddresses(
  operator: OperatorKubectl,
  app: 'echo' | 'stranger',
): Promise<ReadonlyMap<string, string>> {
  await kubectl(operator, ...IN_NAMESPACE, 'rollout', 'status', `daemonset/${app}`, '--timeout=180s');
  const fields = 'jsonpath={range .items[*]}{.spec.nodeName} {.status.podIP}{"\\n"}{end}';
  const listed = await kubectl(operator, ...IN_NAMESPACE, 'get', 'pods', '--selector', `app=${app}`, '-o', fields);
  const lines = listed.trim().split('\n');
  return new Map(lines.map((line) => line.split(' ') as [string, string]));
}

/** An attempt that is good if the stranger on this machine has tried to reach guarded pods, and none has answered. */
export async function strangerKeptOut(operator: OperatorKubectl, machine: Machine): Promise<Attempt> {
  const stranger = (await podAddresses(operator, 'stranger')).get(machine.name);
  const target = await kubectl(operator, ...IN_NAMESPACE, 'get', 'service', SERVICE, '-o=jsonpath={.spec.clusterIP}');
  const url = `http://${stranger}:${PROBE_PORT}/dial?host=${target}&port=${PROBE_PORT}&request=hostname`;
  const script = `${`curl -sS --noproxy '*' --max-time 30 '${url}' &\n`.repeat(AT_ONCE)}wait`;
  return async () => {
    const { stdout, stderr } = await ask(machine, script);
    return { isGood: stdout.includes('"errors"') && !stdout.includes('"responses"'), detail: `${stdout} ${stderr}` };
  };
}

/** Throws unless the API server of this control plane gets a log from each kubelet. Returns their number. */
export async function logsThrough(controlPlane: Machine): Promise<number> {
  const login = `--kubeconfig /etc/kubernetes/admin.conf --server https://${controlPlane.address}:6443`;
  const logs = await read(controlPlane, `kubectl ${login} -n ${PROBE_NAMESPACE} logs -l app=echo --tail 1`);
  return logs.trim().split('\n').length;
}
