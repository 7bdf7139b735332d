import { posix } from 'node:path';
import { settingOf } from '../../../facts/machine/components.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { componentOn } from './evidence/machine.ts';
import { namesOfMachines, wordIn } from './evidence/names-in-text.ts';
import { sharedValueAt, type SharedValue } from './evidence/shared-documents.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';

const PLACES = ['etcd.external.certFile', 'etcd.external.keyFile', 'etcd.external.caFile'];

/** The file is named after the node of `kubeadm init`, and other control planes do not have it. */
export const sharedEtcdClientCertificate = defineAuditRule({
  code: 'shared-etcd-client-certificate',
  severity: 'warning',
  title: "kubeadm-config gives one machine's etcd client certificate to every API server",
  why:
    'without the file, a control plane does not start its API server. If the file was copied everywhere, ' +
    'one key gives access to etcd from all machines. Nobody then dares to delete it when its machine is removed',
  fix:
    'give each control plane its own client certificate, at the same path without a machine name. ' +
    'Write that path into etcd.external of kubeadm-config and into the kube-apiserver manifests',
  grades: 'an error if a control plane lacks the file, or if the machine is no longer in the cluster',
  judge: (view) => {
    const named = PLACES.flatMap((path) => leak(view, sharedValueAt(view, KUBEADM, path)));
    if (named.length === 0) return [];
    const lacking = named.flatMap(({ value }) => lackingFile(view, value.value));
    return [
      {
        severity: lacking.length > 0 || named.some(({ isPresent }) => !isPresent) ? 'error' : 'warning',
        evidence: [
          ...named.map(({ line }) => line),
          ...inUse(
            view,
            named.map(({ value }) => value.value),
          ),
          ...lacking,
        ],
      },
    ];
  },
});

function leak(
  view: AuditView,
  value: SharedValue | undefined,
): readonly { readonly value: SharedValue; readonly line: string; readonly isPresent: boolean }[] {
  if (value === undefined) return [];
  const { present, gone } = namesOfMachines(view);
  const name = [...present, ...gone].find((candidate) => wordIn(posix.basename(value.value), candidate));
  return name === undefined
    ? []
    : [{ value, line: `${value.where} is ${value.value}, named after ${name}`, isPresent: present.includes(name) }];
}

function inUse({ controlPlanes }: AuditView, paths: readonly string[]): readonly string[] {
  return controlPlanes.flatMap((machine) => {
    const setting = settingOf(componentOn(machine, 'kube-apiserver'), 'etcd-certfile');
    return setting !== undefined && paths.includes(setting.value)
      ? [`${machine.name}: ${setting.where}: --etcd-certfile=${setting.value}`]
      : [];
  });
}

function lackingFile({ controlPlanes }: AuditView, path: string): readonly string[] {
  return controlPlanes.flatMap(({ name, facts }) => {
    const listing = facts?.directories[posix.dirname(path)];
    return listing === undefined || listing.includes(posix.basename(path)) ? [] : [`${name} has no ${path}`];
  });
}
