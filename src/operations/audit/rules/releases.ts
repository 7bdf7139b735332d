import { curingLine, lackWords, missingFixes, type FixedComponent } from '../../../catalogue/security-fixes.ts';
import { OWN_CONFIG_MAP } from '../../../facts/adoption/adoption-state.ts';
import { imageVersion } from '../../../facts/node-versions.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';
import { compareVersions } from '../../../model/kubernetes-version.ts';
import type { Severity } from '../../../rules/finding.ts';
import { complainOf, type Complaint } from '../../../rules/rule.ts';
import { nameRanges } from '../../../util/name-ranges.ts';
import { defineAuditRule, type AuditView } from './audit-view.ts';
import { componentOn, type Machine } from './evidence/machine.ts';
import { makerOf } from './evidence/maker.ts';
import { sharedValueAt } from './evidence/shared-documents.ts';
import { minorsBehind, plainVersion, versionOfApiServer } from './evidence/versions.ts';

/** A kubelet may be this many minor versions older than the API server (Kubernetes, "Version Skew Policy"). */
const KUBELET_MAY_BE_BEHIND = 3;

export const versionSkew = defineAuditRule({
  code: 'version-skew',
  severity: 'error',
  title: 'the cluster runs versions that do not fit together',
  why: 'a component with an unsupported version difference misreads objects. Pods do not start, or fields are lost',
  fix: 'upgrade what is behind: control planes first, one minor version after another, then the kubelets',
  grades: 'a warning if the difference is still supported',
  judge: (view) => [...betweenApiServers(view), ...ofKubelets(view)],
});

function oldestAndNewest(view: AuditView): readonly [string, string] | undefined {
  const versions = view.controlPlanes.flatMap((machine) => versionOfApiServer(machine) ?? []);
  const sorted = [...versions, plainVersion(view.cluster?.version ?? '') ?? '']
    .filter((version) => version !== '')
    .sort(compareVersions);
  const [oldest, newest] = [sorted[0], sorted.at(-1)];
  return oldest === undefined || newest === undefined ? undefined : [oldest, newest];
}

function betweenApiServers(view: AuditView): readonly Complaint[] {
  const evidence = view.controlPlanes.flatMap((machine) => {
    const version = versionOfApiServer(machine);
    return version === undefined ? [] : [{ version, line: `API server of ${machine.name}: ${version}` }];
  });
  const [oldest = '', newest = ''] = oldestAndNewest(view) ?? [];
  if (new Set(evidence.map(({ version }) => version)).size < 2) return [];
  const severity: Severity = minorsBehind(oldest, newest) > 1 ? 'error' : 'warning';
  return [{ evidence: evidence.map(({ line }) => line), severity, title: 'API servers run different versions' }];
}

function ofKubelets(view: AuditView): readonly Complaint[] {
  const [oldest, newest] = oldestAndNewest(view) ?? [];
  if (oldest === undefined || newest === undefined) return [];
  return view.machines.flatMap(({ name, node }): readonly Complaint[] => {
    const version = plainVersion(node?.kubeletVersion ?? '');
    if (version === undefined) return [];
    const line = (api: string, words: string) => `kubelet of ${name}: ${version}, API server: ${api}: ${words}`;
    if (minorsBehind(version, oldest) < 0)
      return [{ node: name, evidence: [line(oldest, 'a kubelet must not be newer')] }];
    if (minorsBehind(version, newest) > KUBELET_MAY_BE_BEHIND)
      return [
        { node: name, evidence: [line(newest, `a kubelet may be ${KUBELET_MAY_BE_BEHIND} minor versions older`)] },
      ];
    return minorsBehind(version, newest) > 0
      ? [
          {
            node: name,
            evidence: [line(newest, 'supported, but upgrade it before the next upgrade of the control planes')],
            severity: 'warning',
          },
        ]
      : [];
  });
}

export const kubeadmConfigVersion = defineAuditRule({
  code: 'kubeadm-config-version',
  severity: 'warning',
  title: 'kubeadm-config has another version than the API servers',
  why: 'the next control plane that joins gets that other version, and its kubelet may not work with it',
  fix: 'finish the upgrade with kubeadm upgrade apply, or correct kubernetesVersion in the ConfigMap kube-system/kubeadm-config',
  judge: (view) => {
    const said = sharedValueAt(view, KUBEADM, 'kubernetesVersion');
    const version = plainVersion(said?.value ?? '');
    const running = [...new Set(view.controlPlanes.flatMap((machine) => versionOfApiServer(machine) ?? []))];
    // If control planes run different versions, kubeadm-config matches one of them, and version-skew reports that.
    return said === undefined || version === undefined || running.length !== 1 || running.includes(version)
      ? []
      : complainOf([`${said.where} is ${said.value}; the API servers run ${running.join(', ')}`]);
  },
});

/** A version with a suffix, such as `1.7.24~ds1`, is not judged, because distributions backport fixes. */
const VERSION_ON: Readonly<Record<FixedComponent, (machine: Machine) => string | undefined>> = {
  etcd: (machine) => imageVersion(componentOn(machine, 'etcd')?.manifest?.image ?? ''),
  containerd: ({ node }) => /^containerd:\/\/(\d+\.\d+\.\d+)$/.exec(node?.runtimeVersion ?? '')?.[1],
  runc: ({ facts }) => facts?.runcVersion,
};

export const securityFixMissing = defineAuditRule({
  code: 'security-fix-missing',
  severity: 'notice',
  title: 'etcd, containerd or runc lacks a security fix of high severity',
  why: 'the fault is published. The advisory says what an attacker needs, and what the attacker can do',
  fix: 'update the component. If kubewright manages the cluster, write the fixed release into the cluster file',
  judge: (view) => (Object.keys(VERSION_ON) as FixedComponent[]).flatMap((component) => unfixed(view, component)),
});

function unfixed(view: AuditView, component: FixedComponent): readonly Complaint[] {
  const found = view.machines.map((machine) => ({ name: machine.name, version: VERSION_ON[component](machine) ?? '' }));
  return [...new Set(found.map(({ version }) => version))].flatMap((version) => {
    const missing = missingFixes(component, version);
    if (missing === undefined) return [];
    const names = nameRanges(found.flatMap((each) => (each.version === version ? each.name : [])));
    const line = view.cluster?.configMaps[OWN_CONFIG_MAP] && curingLine(component, missing);
    return {
      title: `${component} lacks a security fix of high severity`,
      evidence: [`${names}: ${lackWords(component, version, missing)}`],
      fix:
        line === undefined
          ? `update ${component} to ${missing.fixedIn} or newer`
          : `set ${line} in the cluster file, and run kubewright apply`,
    };
  });
}

export const makerUnproven = defineAuditRule({
  code: 'maker-unproven',
  severity: 'notice',
  title: 'this audit was never tested on clusters of this kind',
  why: 'each finding is correct as far as the audit saw the cluster. But the audit may miss problems that only this deployment tool causes, or report what the tool does on purpose',
  fix: 'read each finding before you act on it',
  judge: (view) => {
    const { name, isProven, why } = makerOf(view);
    return complainOf(isProven ? [] : [`${name}: ${why}`]);
  },
});
