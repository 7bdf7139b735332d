import type { FileFact, HostFacts, UnitFact } from '../../facts/host-facts.ts';
import { formOf, type LedgerFacts, type LedgerItem } from '../../facts/ledger/ledger-facts.ts';
import { unknown } from '../../plan/fact.ts';
import { sha256 } from '../../util/sha256.ts';
import { HOSTS_FILE, withoutEndpoint } from '../files/system.ts';
import { runtimeRootOf } from '../../facts/machine/runtime-config.ts';

/** The changes that a reset undoes, and the ledger from which it was planned. */
interface Undone {
  readonly items: readonly LedgerItem[];
  readonly copies: readonly string[];
  readonly ledger: LedgerFacts;
  /** `/etc/hosts` after the reset. */
  readonly hostsText: string | undefined;
}

const ABSENT: FileFact = { type: 'absent' };
const RUNTIME_DATA = '/var/lib/containerd';
const ETCD_DATA = '/var/lib/etcd';

/** Predicts the facts of a machine after its reset, so that the same run can plan a deployment there. Pure. */
export function hostAfterReset(host: HostFacts, { items, copies, ledger, hostsText }: Undone): HostFacts {
  const trees = [...items.filter(({ what }) => what === 'tree').map(({ path }) => path), ...copies];
  const byPath = new Map(items.map((item) => [item.path, item] as const));
  const isGone = (path: string): boolean => trees.some((tree) => path === tree || path.startsWith(`${tree}/`));
  const fileAfter = (path: string, now: FileFact): FileFact => {
    if (path === HOSTS_FILE) return now.type === 'file' && hostsText !== undefined ? { ...now, text: hostsText } : now;
    const item = byPath.get(path);
    return isGone(path) ? ABSENT : item === undefined ? now : restored(item, now);
  };
  const files = Object.fromEntries(Object.entries(host.files).map(([path, now]) => [path, fileAfter(path, now)]));
  const left = <T>(map: Readonly<Record<string, T>>): Readonly<Record<string, T>> =>
    Object.fromEntries(Object.entries(map).filter(([path]) => files[path]?.type !== 'absent' && !isGone(path)));
  return {
    ...host,
    ...machineAfter(host, items),
    files,
    units: Object.fromEntries(
      Object.entries(host.units).map(([unit, now]) => [unit, unitAfter(byPath.get(unit), now)]),
    ),
    sysctls: { ...host.sysctls, ...settingsAfter(items) },
    certificates: left(host.certificates),
    kubeconfigs: left(host.kubeconfigs),
    podHosts: {},
    processes: [],
    ...(isGone(runtimeRootOf(host) ?? RUNTIME_DATA) && { images: unknown('no container runtime') }),
    ...(isGone(ETCD_DATA) && { hasEtcdData: false }),
    ...(host.preflight !== undefined && {
      preflight: {
        ...host.preflight,
        links: host.preflight.links.filter(({ name }) => !linksOf(ledger).includes(name)),
      },
    }),
  };
}

/** Swap, SELinux and firewalls are as they were before kubewright. */
function machineAfter({ platform, machine }: HostFacts, items: readonly LedgerItem[]): Partial<HostFacts> {
  const isUndone = (subject: string): boolean => items.some(({ what }) => what === subject);
  const swap = isUndone('swap') ? { platform: { ...platform, isSwapOn: true } } : {};
  if (machine === undefined) return swap;
  const firewalls = Object.fromEntries(
    Object.entries(machine.firewalls).map(([firewall, fact]) => [
      firewall,
      isUndone(firewall) ? { ...fact, own: [] } : fact,
    ]),
  );
  return {
    ...swap,
    machine: {
      firewalls,
      selinux: isUndone('enforce') ? 'enforcing' : machine.selinux,
      isLabelled: machine.isLabelled && !isUndone('semodule'),
    },
  };
}

function restored(item: LedgerItem, now: FileFact): FileFact {
  if (formOf(item) !== 'file') return now;
  if (!item.existed) return ABSENT;
  if (item.was.startsWith('link '))
    return { type: 'link', target: item.was.slice('link '.length), targetSizeBytes: undefined };
  const [, mode = '', owner = ''] = item.was.split(' ');
  const before = now.type === 'file' && now.text !== undefined ? withoutEndpoint(now.text) : undefined;
  const isKnown = before !== undefined && sha256(before) === item.backup;
  return { type: 'file', sha256: item.backup, sizeBytes: 0, mode, owner, ...(isKnown && { text: before }) };
}

function unitAfter(item: LedgerItem | undefined, now: UnitFact): UnitFact {
  if (item === undefined) return now;
  const [enabled = '', active = ''] = item.was.split(' ');
  return {
    load: active === 'active' ? 'loaded' : 'not-found',
    active,
    enabled: enabled === 'enabled' ? 'enabled' : '',
    mainPid: 0,
  };
}

function settingsAfter(items: readonly LedgerItem[]): HostFacts['sysctls'] {
  const settings = items.filter((item) => formOf(item) === 'setting');
  return Object.fromEntries(
    settings.map(({ path, was }) => [path.slice('/proc/sys/'.length).replaceAll('/', '.'), was]),
  );
}

const linksOf = ({ items }: LedgerFacts): readonly string[] =>
  items.filter(({ what }) => what === 'links').flatMap(({ now }) => now.split(' '));
