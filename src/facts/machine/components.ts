import { flagPairs } from './flag-pairs.ts';
import { manifestsOf, type KubeletSource } from './kubelet-files.ts';
import type { LineSetting, ProcessFact, StaticPod } from './machine-facts.ts';
import type { ComponentName } from './programs.ts';

/** One flag of a component that is in effect, and where it is set. */
export interface Setting {
  /** Without dashes. */
  readonly name: string;
  readonly value: string;
  /** `/etc/kubernetes/manifests/etcd.yaml:14`, or the process if no file with the flag was found. */
  readonly where: string;
}

/** A component of a machine. If it does not run, its settings come from its manifest. */
export interface MachineComponent {
  readonly name: ComponentName;
  readonly process: ProcessFact | undefined;
  readonly manifest: StaticPod | undefined;
  readonly settings: readonly Setting[];
}

/** Facts of a machine from which components are read. */
export interface ComponentSource extends KubeletSource {
  readonly environmentFiles?: Readonly<Record<string, readonly LineSetting[]>>;
}

/** etcd also reads flags from environment variables: `ETCD_LISTEN_PEER_URLS` is `--listen-peer-urls`. */
function flagOfVariable(variable: string): string {
  return variable
    .replace(/^ETCD_/, '')
    .toLowerCase()
    .replaceAll('_', '-');
}

const known = new WeakMap<ComponentSource, Map<ComponentName, MachineComponent | undefined>>();

/** Each component is read only once, because most rules ask for it and a machine's facts never change. */
export function componentOf(source: ComponentSource, name: ComponentName): MachineComponent | undefined {
  const components = known.get(source) ?? new Map<ComponentName, MachineComponent | undefined>();
  known.set(source, components);
  if (!components.has(name)) components.set(name, readComponent(source, name));
  return components.get(name);
}

function readComponent(source: ComponentSource, name: ComponentName): MachineComponent | undefined {
  const process = source.processes.find((candidate) => candidate.name === name);
  const manifest = manifestsOf(source).find(
    (candidate): candidate is StaticPod => candidate.type === 'pod' && candidate.component === name,
  );
  if (process === undefined && manifest === undefined) return undefined;
  const settings =
    process === undefined
      ? manifestSettings(manifest)
      : processSettings(process, manifest, source.environmentFiles ?? {});
  return { name, process, manifest, settings };
}

/** The last value of a flag, because programs use the last one. Undefined if the flag is not set. */
export function settingOf(component: MachineComponent | undefined, flag: string): Setting | undefined {
  return component?.settings.findLast(({ name }) => name === flag);
}

export function valueOf(component: MachineComponent | undefined, flag: string): string | undefined {
  return settingOf(component, flag)?.value;
}

/** Flags of a static pod with their line numbers. */
export function manifestSettings(manifest: StaticPod | undefined): readonly Setting[] {
  if (manifest === undefined) return [];
  return manifest.args.flatMap(({ text, line }, index) => {
    const [pair] = text.startsWith('-') ? flagPairs([text, manifest.args[index + 1]?.text ?? '-']) : [];
    return pair === undefined ? [] : [{ name: pair[0], value: pair[1], where: `${manifest.path}:${line}` }];
  });
}

function processSettings(
  process: ProcessFact,
  manifest: StaticPod | undefined,
  files: NonNullable<ComponentSource['environmentFiles']>,
): readonly Setting[] {
  const written = manifestSettings(manifest);
  const given = flagPairs(process.args).map(([name, value]) => ({
    name,
    value,
    where:
      written.find((setting) => setting.name === name && setting.value === value)?.where ??
      `${process.name}, process ${process.pid}`,
  }));
  const fromEnvironment =
    process.name === 'etcd'
      ? Object.entries(process.environment ?? {}).filter(([variable]) => variable.startsWith('ETCD_'))
      : [];
  return [
    ...fromEnvironment.map(([variable, value]) => ({
      name: flagOfVariable(variable),
      value,
      where: placeOf(variable, value, process, files),
    })),
    ...given,
  ];
}

function placeOf(
  variable: string,
  value: string,
  process: ProcessFact,
  files: NonNullable<ComponentSource['environmentFiles']>,
): string {
  for (const [path, settings] of Object.entries(files)) {
    const found = settings.findLast((setting) => setting.name === variable && setting.value === value);
    if (found !== undefined) return `${path}:${found.line}`;
  }
  return `${variable}, process ${process.pid}`;
}
