import { describe, expect, it } from 'vitest';
import { foreign } from '../../../model/foreign.ts';
import { known } from '../../../plan/fact.ts';
import { broken, cluster, members, on, setFlag, type SnapshotDraft } from '../testing/audit-changes.ts';
import { NOW } from '../testing/audit-healthy.ts';
import { auditFindings } from './audit-rules.ts';

type Change = (draft: SnapshotDraft) => void;

const DESTRUCTIVE = /kubeadm reset|member remove|remove the member|wipe|delete its data|join it again/i;

const fixesOf = (...changes: readonly Change[]): string =>
  auditFindings(
    broken((draft) => changes.forEach((change) => change(draft))),
    NOW,
  )
    .findings.map(({ code, fix }) => `${code}: ${fix}`)
    .join('\n');

const managed: Change = (draft) => {
  cluster(draft).configMaps['kube-system/kubewright'] = { 'applied.json': foreign('{}') };
};

const lose =
  (component: string): Change =>
  (draft) => {
    const facts = on(draft, 'cp-2');
    facts.manifests = facts.manifests.filter(({ path }) => !path.endsWith(`/${component}.yaml`));
    facts.processes = facts.processes.filter(({ name }) => name !== component);
  };

const loseEtcd: Change = (draft) => {
  lose('etcd')(draft);
  members(draft)[1]!.isHealthy = false;
};

const loseNode: Change = (draft) => void delete cluster(draft).nodes['cp-2'];

describe('a machine that needs no new join is not told to leave', () => {
  it.each<readonly [string, readonly Change[], RegExp]>([
    ['no manifest of the API server', [lose('kube-apiserver')], /kubeadm init phase control-plane apiserver/],
    ['the same with kubewright', [lose('kube-apiserver'), managed], /half-joined-node: run kubewright apply/],
    ['no manifest of etcd', [loseEtcd], /etcd-member-unhealthy: put etcd\.yaml back/],
    ['neither of them', [loseEtcd, lose('kube-apiserver')], /put kube-apiserver\.yaml back/],
    ['no Node object', [loseNode], /systemctl restart kubelet/],
    ['no Node object with kubewright', [loseNode, managed], /run kubewright apply/],
    [
      'no label',
      [(draft) => void (cluster(draft).nodes['cp-2']!.isControlPlane = false)],
      /kubectl label node cp-2 node-role\.kubernetes\.io\/control-plane=/,
    ],
    [
      'a worker with the label',
      [(draft) => void (cluster(draft).nodes['w-1']!.isControlPlane = true)],
      /kubectl label node w-1 node-role\.kubernetes\.io\/control-plane-/,
    ],
    [
      "another member's name in a manifest",
      [(draft) => setFlag(draft, 'cp-2', ['etcd', 'name'], 'cp-1')],
      /same-etcd-identity: .*its own --name/,
    ],
    [
      'a healthy member whose machine was not found',
      [loseNode, (draft) => void (draft.machines = draft.machines.filter(({ name }) => name !== 'cp-2'))],
      /etcd-member-without-node: .*restart the kubelet/,
    ],
  ])('%s', (_, changes, advice) => {
    const fixes = fixesOf(...changes);
    expect(fixes).toMatch(advice);
    expect(fixes).not.toMatch(DESTRUCTIVE);
  });
});

it('a control plane that never became a member joins again', () => {
  const noMember: Change = (draft) => {
    cluster(draft).etcdMembers = known(members(draft).filter(({ name }) => name !== 'cp-2'));
  };
  expect(fixesOf(lose('kube-apiserver'), noMember)).toMatch(/half-joined-node: .*kubeadm reset/);
});
