import { isAddress } from '../../../facts/machine/addresses.ts';
import { settingOf } from '../../../facts/machine/components.ts';
import { manifestsPath } from '../../../facts/machine/kubelet-files.ts';
import { NODE_SERVICES } from '../../../facts/node-services.ts';
import { complainOf, type Complaint } from '../../../rules/rule.ts';
import type { AuditFacts } from '../facts/audit-facts.ts';
import { defineAuditRule, type AuditView } from './audit-view.ts';
import { applyFirst } from './evidence/apply-first.ts';
import { usedKubeconfigs } from './evidence/kubeconfigs-of-machines.ts';
import { lastErrorLines } from './evidence/last-error.ts';
import { componentOn, seenMachines, type Machine } from './evidence/machine.ts';
import { CONTROL_PLANE_LABEL, labelOfWorkerFix, lacksVote, looksLikeWorker, memberOn } from './evidence/membership.ts';

/** Compares the kubelet's `--node-ip`, the Node object and the interfaces. */
export const nodeIpForeign = defineAuditRule({
  code: 'node-ip-foreign',
  severity: 'error',
  title: 'the cluster knows a node by an address that is not its own',
  why: "the API server, metrics and the network plugin use the node's InternalIP. With a wrong one, they reach another machine or none, and pods on the node have no network",
  fix: "correct --node-ip in the kubelet's arguments, and restart the kubelet. It then corrects the Node object",
  judge: (view) =>
    seenMachines(view).flatMap((machine) =>
      complainOf(
        judgeNodeIp(
          machine,
          machine.facts.addresses.map(({ address }) => address),
        ),
        { node: machine.name },
      ),
    ),
});

function judgeNodeIp(machine: Machine, onInterfaces: readonly string[]): readonly string[] {
  const setting = settingOf(componentOn(machine, 'kubelet'), 'node-ip');
  const given = (setting?.value ?? '')
    .split(',')
    .filter((address) => isAddress(address) && address !== '0.0.0.0' && address !== '::');
  const known = machine.node?.internalIPs ?? [];
  const own = machine.addresses.join(', ');
  const wrong = given.filter((address) => !onInterfaces.includes(address));
  if (wrong.length > 0)
    return [
      `${setting?.where ?? ''}: --node-ip=${wrong.join(',')} is on no interface of the machine, which has ${own}`,
    ];
  const foreign = known.filter((address) => !onInterfaces.includes(address));
  if (foreign.length > 0)
    return [
      `the InternalIP of the Node object is ${foreign.join(', ')}, which is on no interface of the machine; it has ${own}`,
    ];
  const unlike = given.filter((address) => known.length > 0 && !known.includes(address));
  return unlike.map(
    (address) =>
      `${setting?.where ?? ''}: --node-ip=${address}, the InternalIP of the Node object is ${known.join(', ')}`,
  );
}

export const nodeNotReady = defineAuditRule({
  code: 'node-not-ready',
  severity: 'error',
  title: 'a node is not Ready',
  why: 'Kubernetes evicts its pods. If it is a control plane, its etcd member does not help to keep the quorum. Settings that name this node do not work until it is back',
  fix: 'check whether the machine runs, and read journalctl -u kubelet. If the machine will not come back, remove it from the cluster, with its etcd member',
  judge: (view) =>
    Object.values(view.cluster?.nodes ?? {}).flatMap(({ name, isReady }) => {
      // The kubelet needs containerd, so only the first error counts.
      const quotes = [NODE_SERVICES.containerd, NODE_SERVICES.kubelet].flatMap((unit) =>
        lastErrorLines(view, name, unit),
      );
      const evidence = [`condition Ready of node ${name} is not True`, ...quotes.slice(0, 1)];
      return complainOf(isReady ? [] : evidence, { node: name });
    }),
});

/** A full member that has lost one thing looks similar. It gets that thing back, and must not be told to leave. */
export const halfJoinedNode = defineAuditRule({
  code: 'half-joined-node',
  severity: 'error',
  title: 'a machine joined or left the cluster only halfway',
  why: 'the machine and the cluster disagree about whether it is a node or a control plane. It does not do the work that the cluster expects, and a new join fails because of its files',
  fix: 'if the machine has only lost a manifest, a label or its Node object, restore that. Only if its join or removal was interrupted: remove its etcd member if it has one, then the Node object. Run kubeadm reset on the machine with --skip-phases=remove-etcd-member, and join it again',
  judge: (view) =>
    view.cluster === undefined
      ? []
      : seenMachines(view).flatMap((machine) =>
          judgeJoin(view, machine).map((complaint) => ({ ...complaint, node: machine.name })),
        ),
});

function judgeJoin(view: AuditView, machine: Machine & { readonly facts: AuditFacts }): readonly Complaint[] {
  if (machine.node === undefined) return withoutNode(view, machine);
  const hasApiServer = componentOn(machine, 'kube-apiserver') !== undefined;
  return [
    ...(hasApiServer && !machine.node.isControlPlane ? [withoutLabel(view, machine)] : []),
    ...(!hasApiServer && machine.node.isControlPlane ? [withoutApiServer(view, machine)] : []),
    ...bootstrapLeft(view, machine),
  ];
}

function withoutNode(view: AuditView, machine: Machine): readonly Complaint[] {
  const apiServer = componentOn(machine, 'kube-apiserver');
  const names = [componentOn(machine, 'kubelet'), apiServer].flatMap((component) => component?.name ?? []);
  if (names.length === 0) return [];
  const evidence = [`${names.join(' and ')} of this cluster on a machine without a Node object`];
  if (apiServer !== undefined && lacksVote(view, machine)) return [{ evidence }];
  const restart =
    'run systemctl restart kubelet on the machine, so that it registers again. Then restore its labels and taints';
  const register = applyFirst(view, 'registers the nodes of the cluster file again', restart);
  const fix = `${register}. If you removed the node on purpose, finish its removal instead`;
  return [{ evidence, title: 'a machine of the cluster has no Node object', fix }];
}

function withoutLabel(view: AuditView, machine: Machine): Complaint {
  const evidence = [`a kube-apiserver runs on the machine, but the Node object has no label ${CONTROL_PLANE_LABEL}`];
  if (lacksVote(view, machine)) return { evidence };
  return {
    evidence,
    title: 'a control plane does not have its label',
    fix: `if it is a control plane, run kubectl label node ${machine.name} ${CONTROL_PLANE_LABEL}= and check its taints`,
  };
}

function withoutApiServer(view: AuditView, machine: Machine & { readonly facts: AuditFacts }): Complaint {
  const evidence = ['the Node object has the label of a control plane, but no kube-apiserver runs on the machine'];
  if (looksLikeWorker(view, machine))
    return { evidence, title: 'a node has only the label of a control plane', fix: labelOfWorkerFix(machine) };
  if (lacksVote(view, machine)) return { evidence };
  const directory = manifestsPath(machine.facts);
  const byHand = `put kube-apiserver.yaml back into ${directory}. Without a copy, run kubeadm init phase control-plane apiserver --config FILE on the machine. FILE needs the ClusterConfiguration of kubeadm-config, and an InitConfiguration with this node's address and patches`;
  return {
    evidence: [...evidence, `${directory} has no valid manifest of kube-apiserver`],
    title: 'a control plane has lost the manifest of its API server',
    fix: applyFirst(view, 'writes a missing manifest again', byHand),
  };
}

/** kubeadm removes its bootstrap kubeconfig at the end of a join. */
function bootstrapLeft(view: AuditView, machine: Machine): readonly Complaint[] {
  const path = settingOf(componentOn(machine, 'kubelet'), 'bootstrap-kubeconfig')?.value;
  const all = usedKubeconfigs(view).filter((each) => each.machine.name === machine.name);
  const hasOwn = all.some(
    ({ path: other, use, view: { server } }) => use === 'kubelet' && other !== path && server !== '',
  );
  if (hasOwn || !all.some((each) => each.path === path)) return [];
  const evidence = [`${path ?? ''} exists, but the kubelet has no kubeconfig of its own`];
  if (memberOn(view, machine)?.isLearner !== false) return [{ evidence }];
  const fix = `read journalctl -u kubelet. Restore the kubeconfig of the kubelet, or write a valid token from kubeadm token create into ${path ?? ''}`;
  return [{ evidence, fix }];
}
