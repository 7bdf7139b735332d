import { ETCD_KEY } from '../model/etcd.ts';
import { compareVersions, isRelease } from '../model/kubernetes-version.ts';
import { RUNTIME_KEYS } from '../model/runtime-versions.ts';
import { components, etcdPatches } from './components.ts';
import { isRuntimePatch } from './runtime-patches.ts';

export type FixedComponent = 'containerd' | 'runc' | 'etcd';

interface SecurityFix {
  readonly component: FixedComponent;
  readonly advisory: string;
  /** The oldest release with the fault, if earlier ones are safe. */
  readonly since?: string;
  /** The first fixed release of each minor version that got one. Newest last. */
  readonly fixedIn: readonly string[];
}

/** Fixes of faults whose published advisory has a severity of high or more. */
const securityFixes: readonly SecurityFix[] = [
  // Unfinished TLS handshakes exhaust its memory (GHSA-6vch-q96h-7gc3).
  { component: 'etcd', advisory: 'CVE-2026-73500', since: '3.0.0', fixedIn: ['3.5.33', '3.6.14', '3.7.1'] },
  // An image's labels run a command on the node (GHSA-xhf5-7wjv-pqxp).
  {
    component: 'containerd',
    advisory: 'CVE-2026-53488',
    since: '1.7.0',
    fixedIn: ['1.7.33', '2.0.10', '2.1.9', '2.2.5', '2.3.2'],
  },
  // Pulling an image crashes containerd (GHSA-vwhp-8p66-mq4f).
  { component: 'containerd', advisory: 'CVE-2026-95839', since: '2.2.0', fixedIn: ['2.2.10', '2.3.7', '2.4.2'] },
  // A container writes to the node's /proc (runc's CHANGELOG.md, 1.3.3).
  { component: 'runc', advisory: 'CVE-2025-52881', fixedIn: ['1.2.8', '1.3.3'] },
  // A container that is restored from a checkpoint mounts any folder of the node (GHSA-g2c3-j8g3-7gpw).
  { component: 'runc', advisory: 'CVE-2026-119101', since: '1.1.0', fixedIn: ['1.3.7', '1.4.4', '1.5.3'] },
];

interface MissingFixes {
  readonly advisories: readonly string[];
  /** The oldest later release that has them all. It has the same minor version, if that got the fixes. */
  readonly fixedIn: string;
}

/** The known fixes that a release lacks. Undefined if it has them all, or if the text is no version. */
export function missingFixes(component: FixedComponent, version: string): MissingFixes | undefined {
  const fixes = securityFixes.filter((fix) => fix.component === component);
  const missingIn = (release: string) => fixes.filter((fix) => isRelease(release) && isAffected(release, fix));
  const fixedIn = fixes
    .flatMap((fix) => fix.fixedIn)
    .toSorted(compareVersions)
    .find((later) => compareVersions(later, version) > 0 && missingIn(later).length === 0);
  const advisories = missingIn(version).map(({ advisory }) => advisory);
  return advisories.length === 0 || fixedIn === undefined ? undefined : { advisories, fixedIn };
}

/** Such as `runc 1.4.3 lacks the fix for CVE-2026-119101`. */
export const lackWords = (component: FixedComponent, version: string, { advisories }: MissingFixes): string =>
  `${component} ${version} lacks the ${advisories.length === 1 ? 'fix' : 'fixes'} for ${advisories.join(', ')}`;

/** The line of the cluster file that brings the fixes. Undefined if no key takes the fixed release. */
export function curingLine(component: FixedComponent, { fixedIn }: MissingFixes): string | undefined {
  const isEtcd = component === 'etcd';
  const usual = (isEtcd ? etcdPatches : [components[component]]).find((each) => minorPart(each) === minorPart(fixedIn));
  if (isEtcd ? usual === undefined : !isRuntimePatch(component, fixedIn)) return undefined;
  const key = isEtcd ? ETCD_KEY : `spec.containerd.${RUNTIME_KEYS[component]}`;
  return `${key}: ${usual !== undefined && compareVersions(usual, fixedIn) > 0 ? usual : fixedIn}`;
}

const minorPart = (version: string): string => version.split('.', 2).join('.');

function isAffected(version: string, { since = '0.0.0', fixedIn }: SecurityFix): boolean {
  const fixed = fixedIn.find((each) => minorPart(each) === minorPart(version)) ?? fixedIn.at(-1) ?? since;
  return compareVersions(version, since) >= 0 && compareVersions(version, fixed) < 0;
}
