import type { Action } from '../../actions/action.ts';
import { KUBE_VIP_MANIFEST } from '../../facts/adoption/kube-vip.ts';
import { ETCD_SNAPSHOTS_UNIT, SNAPSHOT_UPLOADS_UNIT } from '../../facts/etcd-snapshots.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { registryCaPath } from '../../facts/machine/system-files.ts';
import { parseFileList, USER_FILE_LIST } from '../../facts/machine/user-file-list.ts';
import { RENEWAL_DAYS } from '../../model/certificates.ts';
import { API_SERVER_PORT, systemOf, type NodeContext, type Registry } from '../../model/cluster.ts';
import { rangesOf } from '../../model/dual-stack.ts';
import { KUBELET_FILTER, unitList } from '../../model/kubelet-filter.ts';
import type { UserFile } from '../../model/node-system.ts';
import { scheduleOf } from '../../model/snapshot-schedule.ts';
import { CONFIG_DIR, RENEW_CERTIFICATES, UPLOAD_LOGIN } from '../../shell/remote-paths.ts';
import { settingsInUnit } from '../files/quiet-service.ts';
import { casInList, hostsToml, mirrorsInList, namesInList, REGISTRY_LIST, registryPath } from '../files/registries.ts';
import { uploadSettings } from '../files/snapshot-uploads.ts';
import { SWAP_OFF_UNIT } from '../machine/machine-files.ts';
import { userFileSlot } from '../machine/user-files.ts';
import type { IsContent } from '../planning/planning.ts';
import { differenceOf, differences, hiddenChange, type ChangedKey } from './changed-keys.ts';
import { below } from './machine-settings.ts';

/** A member before the run, and the actions that the plan has for it. */
interface Machine extends NodeContext {
  readonly facts: HostFacts;
  readonly actions: readonly Action[];
  readonly isContent: IsContent;
}

type Keys = readonly ChangedKey[];

/** The keys behind the steps of one machine. */
export function machineStepKeys(machine: Machine): Keys {
  const { packages, files = [] } = systemOf(machine.node);
  const installed = packages.filter((name) => machine.facts.packages[name] !== undefined);
  return [
    ...differenceOf('os.packages', installed, packages),
    ...files.flatMap((file) => userFileKeys(machine, file)),
    ...registryKeys(machine),
    ...backupKeys(machine),
    ...renewalKeys(machine),
    ...hiddenFile(machine, 'spec.backup.upload.credentials', UPLOAD_LOGIN),
    ...hiddenFile(machine, 'spec.endpoint.kubeVip', KUBE_VIP_MANIFEST),
    ...networkKeys(machine),
    ...filterKeys(machine),
    ...systemKeys(machine),
  ];
}

function textAt({ facts }: Machine, path: string): string {
  const file = facts.files[path];
  return file?.type === 'file' ? (file.text ?? '') : '';
}

const exists = ({ facts }: Machine, path: string): boolean => (facts.files[path]?.type ?? 'absent') !== 'absent';

const actionAt = ({ actions }: Machine, path: string): Action | undefined =>
  actions.findLast((action) => 'path' in action && action.path === path);

function hiddenFile(machine: Machine, key: string, path: string): Keys {
  const action = actionAt(machine, path);
  return action === undefined ? [] : [hiddenChange(key, exists(machine, path), action.kind === 'file')];
}

/** A new entry is a change of `os.files` itself. */
function userFileKeys(machine: Machine, { path, mode, owner, restart, content }: UserFile): Keys {
  const listed = parseFileList(textAt(machine, USER_FILE_LIST)).find((file) => file.path === path);
  const now = machine.facts.files[path];
  if (listed === undefined || now?.type !== 'file') return [];
  const key = `os.files[${path}]`;
  const [field, part] = 'secret' in content ? ['secret', userFileSlot(content.secret)] : ['content', content.text];
  const found = { mode: now.mode, owner: now.owner, restart: listed.restart };
  const hasNewText = actionAt(machine, path) !== undefined && !machine.isContent([part], now.sha256);
  return [
    ...(hasNewText ? [hiddenChange(`${key}.${field}`, true, true)] : []),
    ...differences(below(key, found), below(key, { mode: mode ?? now.mode, owner: owner ?? now.owner, restart })),
  ];
}

function registryKeys(machine: Machine): Keys {
  const { registries } = machine.wide;
  const names = new Set([...namesInList(textAt(machine, REGISTRY_LIST)), ...registries.map(({ name }) => name)]);
  return [...names].flatMap((name) => {
    const key = `spec.registries[${name}]`;
    const wanted = registries.find((registry) => registry.name === name);
    if (wanted === undefined) return [hiddenChange(key, true, false)];
    return [...hiddenFile(machine, `${key}.ca`, registryCaPath(name)), ...accessKeys(machine, key, wanted)];
  });
}

/** Only the digest of a `hosts.toml` is known. It can show that these keys are new, but not which one has changed. */
function accessKeys(machine: Machine, key: string, wanted: Registry): Keys {
  const { name, hasLogin, server, unverifiedMirrors } = wanted;
  if (actionAt(machine, registryPath(name)) === undefined) return [];
  const now = machine.facts.files[registryPath(name)];
  const added = [
    ...(hasLogin ? [hiddenChange(`${key}.credentials`, false, true)] : []),
    ...differences({}, below(key, { server, unverifiedMirrors })),
  ];
  if (now?.type !== 'file') return added;
  const list = textAt(machine, REGISTRY_LIST);
  const mirrors = (mirrorsInList(list, name) ?? wanted.mirrors) as Registry['mirrors'];
  const had = (old: Registry): boolean => {
    const registries = machine.wide.registries.map(({ ca: _ca, ...each }) => ({
      ...(each.name === name ? { ...each, hasLogin: old.hasLogin } : each),
      // The text depends only on whether there is a CA.
      ...(casInList(list).includes(each.name) && { ca: each.name }),
    }));
    return machine.isContent(hostsToml(old, { registries }), now.sha256);
  };
  if (had({ ...wanted, mirrors })) return [];
  return had({ name, mirrors, hasLogin: false }) ? added : [hiddenChange(key, true, true)];
}

function backupKeys(machine: Machine): Keys {
  const { everyHours, keep, upload } = scheduleOf(machine.wide) ?? {};
  const isRemoved = (unit: string): boolean =>
    machine.actions.some((action) => action.kind === 'unit-absent' && action.unit === unit);
  const ofUnit = (key: string, unit: string, wanted: Readonly<Record<string, unknown>>): Keys => {
    const path = `/etc/systemd/system/${unit}`;
    const found = exists(machine, path) ? settingsInUnit(textAt(machine, path)) : {};
    if (found === undefined || actionAt(machine, path) === undefined) return [];
    const compared = Object.fromEntries(Object.keys(wanted).map((name) => [name, found[name]]));
    return differences(below(key, compared), below(key, wanted));
  };
  return [
    ...ofUnit('spec.backup', ETCD_SNAPSHOTS_UNIT, { everyHours, keep }),
    // Nobody reads the text of a unit that goes.
    ...(isRemoved(ETCD_SNAPSHOTS_UNIT) ? [{ ...hiddenChange('spec.backup.everyHours', true, false), to: '0' }] : []),
    ...(upload === undefined ? [] : ofUnit('spec.backup.upload', SNAPSHOT_UPLOADS_UNIT, uploadSettings(upload))),
    ...(isRemoved(SNAPSHOT_UPLOADS_UNIT) ? [hiddenChange('spec.backup.upload', true, false)] : []),
  ];
}

function renewalKeys(machine: Machine): Keys {
  // Up to kubewright 0.3.0, the variable is in lower case.
  const found = /^days=(\d{1,3})$/im.exec(textAt(machine, RENEW_CERTIFICATES))?.[1];
  if (found === undefined || actionAt(machine, RENEW_CERTIFICATES) === undefined) return [];
  const { renewalDays = RENEWAL_DAYS } = machine.wide;
  return differenceOf('spec.controlPlane.certificateRenewalDays', Number(found), renewalDays);
}

function networkKeys(machine: Machine): Keys {
  const { network, endpoint } = machine.wide;
  const programs = network.cniPrograms ?? [];
  const isNew = (path: string): boolean => actionAt(machine, path) !== undefined && !exists(machine, path);
  const present = programs.filter((name) => !isNew(`/opt/cni/bin/${name}`));
  const proxy = machine.node.role === 'worker' ? textAt(machine, `${CONFIG_DIR}/api-proxy.cfg`) : '';
  const port = proxy.includes(`  bind 127.0.0.1:${API_SERVER_PORT}\n`) ? API_SERVER_PORT : undefined;
  return [
    ...differenceOf('spec.network.cniPrograms', present, programs),
    ...(proxy === '' ? [] : differenceOf('spec.endpoint.workerPort', port, endpoint.workerPort)),
  ];
}

/** The filter also has the addresses of nodes, so only its ranges are compared. */
function filterKeys(machine: Machine): Keys {
  if (actionAt(machine, KUBELET_FILTER) === undefined) return [];
  const { kubeletFilter, network } = machine.wide;
  const wanted: readonly string[] = kubeletFilter?.ranges ?? [];
  const ofPods = rangesOf(network, 'podCIDR').split(',');
  const found = unitList(textAt(machine, KUBELET_FILTER), 'IPAddressAllow').filter(
    (entry) => wanted.includes(entry) || (/^[\da-f.:]+\/\d+$/.test(entry) && !ofPods.includes(entry)),
  );
  return differenceOf('spec.kubelet.allowedAddresses', found.toSorted(), wanted.toSorted());
}

function systemKeys({ actions, wide }: Machine): Keys {
  const turnsSwapOff = actions.some((action) => action.kind === 'unit' && action.unit === SWAP_OFF_UNIT);
  const setsSelinux = actions.some(({ kind }) => kind === 'selinux');
  return [
    ...(turnsSwapOff ? differenceOf('spec.machines.swap', undefined, wide.machines?.swap) : []),
    ...(setsSelinux ? differenceOf('spec.machines.selinux', undefined, wide.machines?.selinux) : []),
  ];
}
