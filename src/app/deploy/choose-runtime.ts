import { components } from '../../catalogue/components.ts';
import { keptInImages } from '../../catalogue/kept-components.ts';
import { isNewerPatch, isRuntimePatch } from '../../catalogue/runtime-patches.ts';
import { curingLine, lackWords, missingFixes } from '../../catalogue/security-fixes.ts';
import { adoptionStateKey } from '../../facts/adoption/adoption-state.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { isFromStore, PREFERRED_RUNC, programPath } from '../../facts/runtime-program.ts';
import { compareVersions } from '../../model/kubernetes-version.ts';
import {
  RUNTIME_COMPONENTS,
  RUNTIME_KEYS,
  runtimeVersionsBy,
  type RuntimeComponent,
} from '../../model/runtime-versions.ts';
import { unknown } from '../../plan/fact.ts';
import { isTakenOver } from '../../planners/machine/foreign-runtime.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import type { ArtifactSource } from '../releases/artifact-source.ts';
import type { Sources } from './choose-version.ts';
import { withSource, type Look } from './look-for-plan.ts';

function seenNodes({ cluster, snapshot }: Look['input']) {
  return cluster.nodes.flatMap(({ name, role }) => {
    const host = hostOfNode(snapshot, name);
    return host.state === 'known' ? [{ name, role, host: host.value }] : [];
  });
}

const isOwn = ({ files }: HostFacts, program: string): boolean =>
  isFromStore(files[programPath(program)] ?? { type: 'absent' });

/**
 * Replaces the defaults with the oldest containerd and runc that kubewright has installed on a control plane.
 * Nodes with newer ones keep them. No worker decides what other nodes get. Workloads such as flannel keep their images.
 */
export function followRuntime(sources: Sources, look: Look): { readonly sources: Sources; readonly look: Look } {
  const controlPlanes = seenNodes(look.input).filter(({ role }) => role === 'control-plane');
  const running = runtimeVersionsBy((component) =>
    controlPlanes
      .flatMap(({ host }) => (isOwn(host, component) ? (host.runtimeVersions?.[component] ?? []) : []))
      .filter((version) => isRuntimePatch(component, version))
      .toSorted(compareVersions)
      .at(0),
  );
  const { cluster } = look.input.snapshot;
  const workloads = cluster.state === 'known' ? Object.values(cluster.value.workloads) : [];
  const kept = { ...keptInImages(workloads.flatMap(({ images = [] }) => images)), ...running };
  const follow = (source: ArtifactSource): ArtifactSource => source.following?.(kept) ?? source;
  const [last, { between }] = [follow(sources.last), sources];
  const onTheWay = between && {
    between: { ...between, sourceOf: (version: string) => between.sourceOf(version).then(follow) },
  };
  return { sources: { ...sources, last, ...onTheWay }, look: withSource(look, last) };
}

/** Says that a release lacks a known security fix, and how to get it. */
function fixNotice(name: RuntimeComponent, version: string, isForeign = false): string | undefined {
  const missing = missingFixes(name, version);
  if (missing === undefined) return undefined;
  const line = isForeign ? undefined : curingLine(name, missing);
  const cure = line === undefined ? `Update it to ${missing.fixedIn}, or upgrade Kubernetes` : `Set ${line}`;
  return `${lackWords(name, version, missing)}. ${cure}`;
}

function behindNotices(name: RuntimeComponent, version: string): readonly string[] {
  const [usual, unfixed] = [components[name], fixNotice(name, version)];
  if (unfixed !== undefined) return [unfixed];
  if (!isNewerPatch(name, usual, version)) return [];
  return [
    `${name} ${version} is older than kubewright's default, and may lack security fixes. Set spec.containerd.${RUNTIME_KEYS[name]} to ${usual}`,
  ];
}

/** Reports versions that lack security fixes or are behind the defaults, and members that do not get the cluster's versions. */
export function runtimeNotices(input: Look['input']): readonly string[] {
  const { cluster } = input.snapshot;
  const members = seenNodes(input).filter(({ name }) => cluster.state === 'known' && name in cluster.value.nodes);
  const adoption = adoptionStateKey.pick({ cluster, host: unknown('no host is asked') });
  const isAdopted = adoption.state === 'known' && adoption.value !== 'none';
  const about = (holds: (host: HostFacts) => boolean, words: string): readonly string[] => {
    const names = members.flatMap(({ name, host }) => (holds(host) ? name : []));
    return names.length === 0 ? [] : [`${nameRanges(names)}: ${words}`];
  };
  const isForeign = (host: HostFacts): boolean => isAdopted && !isOwn(host, 'containerd') && !isTakenOver(host);
  return RUNTIME_COMPONENTS.flatMap((name) => {
    const version = input.release.versions[name];
    const key = `spec.containerd.${RUNTIME_KEYS[name]}`;
    const isNamed = input.cluster.wide.runtimeVersions?.[name] !== undefined;
    const isNewer = (host: HostFacts): boolean => isNewerPatch(name, host.runtimeVersions?.[name], version);
    const ofNode = (host: HostFacts): string | undefined =>
      isForeign(host) || (!isNamed && isNewer(host))
        ? fixNotice(name, host.runtimeVersions?.[name] ?? '', isForeign(host))
        : undefined;
    const ofNodes = new Set(members.flatMap(({ host }) => ofNode(host) ?? []));
    const behind = [
      ...behindNotices(name, version),
      ...[...ofNodes].flatMap((words) => about((host) => ofNode(host) === words, words)),
    ];
    if (!isNamed) {
      // Whoever removes the key after a bad release expects the earlier one, but the lock file has kept the new one.
      const isRaised = (host: HostFacts): boolean => {
        const running = host.runtimeVersions?.[name] ?? '';
        return isOwn(host, name) && isRuntimePatch(name, running) && isNewerPatch(name, version, running);
      };
      return [
        ...behind,
        ...about(isNewer, `${name} is newer than ${version}, and stays until you set ${key}`),
        ...about(isRaised, `${name} is updated to ${version}. To keep the release that runs, write it as ${key}`),
      ];
    }
    const isHidden = (host: HostFacts): boolean =>
      name === 'runc' && !isForeign(host) && (host.files[PREFERRED_RUNC]?.type ?? 'absent') !== 'absent';
    return [
      ...behind,
      ...about(isHidden, `${PREFERRED_RUNC} hides the release in ${key}. Remove that file`),
      ...about(isForeign, `the adopted ${name} stays until an upgrade of Kubernetes, despite ${key}`),
    ];
  });
}
