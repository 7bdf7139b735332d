import { posix } from 'node:path';
import { settingOf } from '../../../facts/machine/components.ts';
import type { ComponentName } from '../../../facts/machine/programs.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { componentOn, type Machine } from './evidence/machine.ts';

/** CAs with the flag that names their certificate. kubeadm names the key ca.key, Kubespray ca-key.pem. */
const AUTHORITIES: readonly (readonly [words: string, component: ComponentName, flag: string])[] = [
  ['the CA of etcd', 'etcd', 'trusted-ca-file'],
  ['the CA of the cluster', 'kube-controller-manager', 'cluster-signing-cert-file'],
];

/** If that node is lost, nobody can replace it. */
export const caKeyOnOneNode = defineAuditRule({
  code: 'ca-key-on-one-node',
  severity: 'warning',
  title: 'a CA key exists on only one control plane',
  why:
    'only that machine can sign certificates. ' +
    'Without it, you cannot add a control plane or renew certificates, unless you replace the CA everywhere',
  fix: 'copy the key of the CA to the other control planes, or keep it outside the cluster in a safe place',
  judge: (view) => AUTHORITIES.flatMap(([words, component, flag]) => judge(view, words, component, flag)),
});

function judge(view: AuditView, words: string, component: ComponentName, flag: string): ReturnType<typeof complainOf> {
  const all = view.controlPlanes.flatMap((machine) => keyOf(machine, component, flag) ?? []);
  const having = all.filter(({ key }) => key !== undefined);
  const [only, ...others] = having;
  if (only?.key === undefined || others.length > 0 || all.length < 2) return [];
  const lacking = all.filter(({ key }) => key === undefined).map(({ node }) => node);
  return complainOf([
    `${only.node} has the key of ${words}, ${only.key}; ` +
      `${lacking.join(', ')} ${lacking.length === 1 ? 'has' : 'have'} only its certificate`,
  ]);
}

function keyOf(
  machine: Machine,
  component: ComponentName,
  flag: string,
): { readonly node: string; readonly key: string | undefined } | undefined {
  const path = settingOf(componentOn(machine, component), flag)?.value;
  const directory = path === undefined ? undefined : posix.dirname(path);
  const names = directory === undefined ? undefined : machine.facts?.directories[directory];
  if (path === undefined || directory === undefined || names === undefined) return undefined;
  const stem = posix.basename(path).replace(/\.(?:crt|pem|cert)$/, '');
  const key = [`${stem}.key`, `${stem}-key.pem`].find((name) => names.includes(name));
  return { node: machine.name, key: key === undefined ? undefined : `${directory}/${key}` };
}
