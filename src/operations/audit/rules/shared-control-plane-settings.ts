import { posix } from 'node:path';
import { settingOf } from '../../../facts/machine/components.ts';
import { CONTROL_PLANE_PROGRAM_NAMES } from '../../../facts/machine/programs.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';
import { classifyFlag } from '../../../model/flag-table.ts';
import { isOrdinaryValue } from '../../../rules/evidence/ordinary-words.ts';
import { complainOf, type Complaint } from '../../../rules/rule.ts';
import { CERTIFICATE_FLAGS, KEY_FLAGS } from '../facts/inspect-request.ts';
import { defineAuditRule, type AuditView } from './audit-view.ts';
import { isManaged } from './evidence/apply-first.ts';
import { componentOn, seenMachines, type Machine } from './evidence/machine.ts';
import { isOfKubeadm } from './evidence/maker.ts';
import { namesOfMachines, wordIn } from './evidence/names-in-text.ts';
import { complainOfLeak, leakedArgs } from './evidence/shared-args-of-one-node.ts';
import { listAt, sharedValueAt, valuesOf, type SharedValue } from './evidence/shared-documents.ts';

const HAVE_RULES_OF_THEIR_OWN: ReadonlySet<string> = new Set(['advertise-address', 'bind-address']);

/** Judges flags that belong to single nodes by the flag table. */
export const sharedNodeFlag = defineAuditRule({
  code: 'shared-node-flag',
  severity: 'warning',
  title: "every control plane gets a flag with one machine's value",
  why: 'each control plane that joins or is upgraded uses this value as its own. It pretends to be another machine, or does not start',
  fix: 'remove the flag from extraArgs in the ConfigMap kube-system/kubeadm-config. If one node needs it, set it only there, with a kubeadm patch',
  isRepaired: true,
  grades: 'an error if no machine has the address',
  judge: (view) =>
    leakedArgs(view, ({ component, flag }) => component !== 'etcd' && !HAVE_RULES_OF_THEIR_OWN.has(flag)).map((leak) =>
      complainOfLeak(view, leak),
    ),
});

/** Variables and paths that kubeadm gives to every control plane. Other rules judge flags. */
const GIVEN_TO_ALL = new RegExp(
  String.raw`^(?:(apiServer|controllerManager|scheduler|etcd\.local)\.(?:extraEnvs\.\d+\.value|` +
    String.raw`extraVolumes\.\d+\.hostPath)|(etcd\.local)\.dataDir)$`,
);

const PROGRAMS: Readonly<Record<string, string>> = {
  apiServer: 'kube-apiserver',
  controllerManager: 'kube-controller-manager',
  scheduler: 'kube-scheduler',
  'etcd.local': 'etcd',
};

/** Other control planes do not have what these names point to. */
export const sharedNameOfOneNode = defineAuditRule({
  code: 'shared-name-of-one-node',
  severity: 'warning',
  title: 'kubeadm-config gives every control plane a variable or path that names single machines',
  why: 'each control plane that joins or is upgraded gets this value. It may use a proxy to reach machines that the value does not name, or mount a directory that only another machine has',
  fix: 'remove the value from the ConfigMap kube-system/kubeadm-config, or use one that fits every control plane: address ranges, and paths without machine names',
  judge: (view) => namesOfSingleMachines(view).map((leak) => complain(view, leak)),
});

/** A variable or a path in kubeadm-config that names single machines. */
interface NamingValue {
  readonly field: SharedValue;
  /** The component that gets it. */
  readonly program: string;
  /** Undefined for a path. */
  readonly variable: string | undefined;
  /** The place of the value, and the machines that it names. */
  readonly words: string;
}

/** Finds all such values. A list of all control planes is correct as long as they do not change. */
export function namesOfSingleMachines(view: AuditView): readonly NamingValue[] {
  return valuesOf(view, KUBEADM).flatMap((field) => {
    const [, component, ofData] = GIVEN_TO_ALL.exec(field.path) ?? [];
    const program = PROGRAMS[component ?? ofData ?? ''];
    if (program === undefined) return [];
    const named = view.machines.filter((machine) => isNamed(field.value, machine));
    if (named.length === 0 || view.controlPlanes.every((machine) => named.includes(machine))) return [];
    const variable = variableOf(view, field);
    const where = `${field.where}${variable === undefined ? '' : ` (${variable})`}`;
    return [
      {
        field,
        program,
        variable,
        words: `${where} is ${field.value}, which names ${named.map(({ name }) => name).join(', ')} and not every control plane`,
      },
    ];
  });
}

function complain(view: AuditView, { field, program, variable, words }: NamingValue): Complaint {
  const what = variable === undefined ? `the path ${field.value}` : `the variable ${variable}`;
  return {
    evidence: [words],
    fix: [
      `kubectl -n kube-system edit configmap kubeadm-config: in ${KUBEADM.key}, remove ${field.path.replace(/\.(?:value|hostPath)$/, '')}, or make it fit every control plane`,
      `then change ${what} in the manifest of ${program} in the same way on ${view.controlPlanes.map(({ name }) => name).join(', ')}, one after another. Wait until each is healthy`,
    ].join('; '),
  };
}

function isNamed(text: string, { name, addresses }: Machine): boolean {
  return addresses.some((address) => wordIn(text, address)) || (wordIn(text, name) && !isOrdinaryValue(name));
}

function variableOf(view: AuditView, { path }: SharedValue): string | undefined {
  return path.endsWith('.value') ? sharedValueAt(view, KUBEADM, path.replace(/value$/, 'name'))?.value : undefined;
}

const PLACES = ['etcd.external.certFile', 'etcd.external.keyFile', 'etcd.external.caFile'];

/** The file is named after the node of `kubeadm init`, and other control planes do not have it. */
export const sharedEtcdClientCertificate = defineAuditRule({
  code: 'shared-etcd-client-certificate',
  severity: 'warning',
  title: "kubeadm-config gives one machine's etcd client certificate to every API server",
  why: 'without the file, a control plane does not start its API server. If the file was copied everywhere, one key gives access to etcd from all machines. Nobody then dares to delete it when its machine is removed',
  fix: 'give each control plane its own client certificate, at the same path without a machine name. Write that path into etcd.external of kubeadm-config and into the kube-apiserver manifests',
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

/** Flags that name certificates and keys. */
const NAME_PAIRS: ReadonlySet<string> = new Set([...CERTIFICATE_FLAGS, ...KEY_FLAGS]);

/** Such a path exists only on one operating system, or someone copied the file to only one control plane. */
export const hostPathMissing = defineAuditRule({
  code: 'host-path-missing',
  severity: 'error',
  title: 'a component uses a path that does not exist on its machine',
  why: 'the static pod does not start there. If the path is in extraArgs or extraVolumes of kubeadm-config, every control plane that joins needs it too',
  fix: 'put the file on every control plane, or remove the flag or volume from the manifest and from the ConfigMap kube-system/kubeadm-config',
  judge: (view) =>
    seenMachines(view).flatMap((machine) =>
      complainOf([...missingVolumes(machine), ...missingFiles(machine)], { node: machine.name }),
    ),
});

type Seen = ReturnType<typeof seenMachines>[number];

function missingVolumes({ facts }: Seen): readonly string[] {
  return facts.manifests.flatMap((manifest) =>
    manifest.type === 'pod'
      ? manifest.hostPaths
          .filter(({ path, isMade }) => !isMade && facts.files[path]?.type === 'absent')
          .map(({ path, line }) => `${manifest.path}:${line}: mounts ${path}, which does not exist`)
      : [],
  );
}

/** In a pod, judges only files below a path that is mounted from the host. Other files come with the image. */
function missingFiles(machine: Seen): readonly string[] {
  return CONTROL_PLANE_PROGRAM_NAMES.flatMap((name) => {
    const component = componentOn(machine, name);
    const mounted = component?.manifest?.hostPaths.map(({ path }) => path);
    return (component?.settings ?? [])
      .filter(
        (setting) =>
          (classifyFlag(name, setting.name).names === 'file' || NAME_PAIRS.has(setting.name)) &&
          machine.facts.files[setting.value]?.type === 'absent',
      )
      .filter(
        ({ value }) => mounted === undefined || mounted.some((path) => value !== path && value.startsWith(`${path}/`)),
      )
      .map((setting) => `${setting.where}: --${setting.name}=${setting.value} does not exist`);
  });
}

/** Names that kubeadm puts into certificates on every control plane. */
const LISTS = ['apiServer.certSANs', 'etcd.local.serverCertSANs', 'etcd.local.peerCertSANs'];

/** Every new serving certificate of a control plane will contain these names. */
export const certSansStale = defineAuditRule({
  code: 'cert-sans-stale',
  severity: 'warning',
  title: 'kubeadm-config has an outdated list of machine names for certificates',
  why: 'new certificates of API servers and etcd members are also valid for a machine that is gone, or for the next one with its address. Names of newer machines are missing, so clients reject a server that they reach by such a name',
  fix: 'in kubeadm-config, keep only names of the whole cluster in apiServer.certSANs, etcd.local.serverCertSANs and etcd.local.peerCertSANs. kubeadm adds the name and address of each control plane itself',
  isRepaired: true,
  judge: (view) => LISTS.flatMap((path) => judge(view, path)),
});

function judge(view: AuditView, path: string): readonly Complaint[] {
  const listed = listAt(view, KUBEADM, path);
  const { departed } = view;
  const gone = listed.filter(({ value }) => departed.has(value));
  const some = view.controlPlanes.filter((machine) => listed.some((entry) => isOf(machine, entry)));
  const missing =
    some.length === 0 || gone.length > 0 ? [] : view.controlPlanes.filter((machine) => !some.includes(machine));
  const leaving = gone.length > 0 ? gone : listed.filter((entry) => some.some((machine) => isOf(machine, entry)));
  return complainOf(
    [
      ...gone.map(
        ({ where, value }) =>
          `${where} is ${value}, which belongs to no machine of this cluster (also in ${departed.get(value) ?? ''})`,
      ),
      ...missing.map(({ name }) => `${path} lists ${some.map((machine) => machine.name).join(', ')} and not ${name}`),
    ],
    { repair: { kind: 'shared-value', shared: leaving.map(({ place }) => place) } },
  );
}

function isOf({ name, addresses }: Machine, { value }: SharedValue): boolean {
  return value === name || addresses.includes(value);
}

export const sharedObjectBroken = defineAuditRule({
  code: 'shared-object-broken',
  severity: 'error',
  title: 'an object that kubeadm needs is missing or cannot be read',
  why: 'kubeadm reads this object first. Without it, no machine can join and no control plane can be upgraded',
  fix: 'restore the object: kubeadm config print init-defaults shows its form, and kubeadm init phase upload-config and bootstrap-token write it again',
  grades: 'a warning if it is missing, unless it is kubeadm-config',
  judge: (view) => {
    // The rule maker-unproven reports clusters that kubeadm did not make.
    if (!isOfKubeadm(view)) return [];
    return view.shared.flatMap(({ configMap, key, state, why }) => {
      if (state === 'read') return [];
      const isConfigLost = state === 'absent' && configMap === KUBEADM.configMap;
      return complainOf([`ConfigMap ${configMap}, ${key}: ${why}`], {
        severity: state === 'absent' && !isConfigLost ? 'warning' : 'error',
        ...(isConfigLost && isManaged(view) && { fix: 'run kubewright apply' }),
      });
    });
  },
});
