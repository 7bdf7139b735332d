import { unknown, type Fact } from '../../../plan/fact.ts';
import { parseKubeletConfig } from '../../../facts/machine/kubelet-files.ts';
import type { KubeletConfigFact, RunningMachine } from '../../../facts/machine/machine-facts.ts';
import { parseRunningMachine } from '../../../facts/machine/running-machine.ts';
import { fieldsOf, linesOf, sectionsOf, unitBlocks } from '../../../facts/observe/sections.ts';
import { parseManifests, utf8Of } from '../../../facts/probes/manifests.ts';
import type { AuditFacts, UnitSettings } from './audit-facts.ts';

/** Facts from the first look at a machine. The second look adds the rest. */
export type Discovered = Pick<
  AuditFacts,
  keyof RunningMachine | 'manifests' | 'kubeletConfig' | 'units' | 'marks' | 'runcVersion'
>;

/** Facts from the answer to `discoverScript`. Throws a plain error if the text is not such an answer. */
export function parseDiscovered(answer: string): Discovered {
  const of = sectionReader(answer);
  const runcVersion = /^runc version (\d{1,3}\.\d{1,3}\.\d{1,3})$/m.exec(of('runc'))?.[1];
  return {
    ...parseRunningMachine(of, of('container').trim() || 'none'),
    manifests: parseManifests(of('manifests')),
    kubeletConfig: kubeletConfigOf(of('kubelet')),
    units: Object.fromEntries(unitBlocks(of('units')).map(({ id, values }) => [id, unitSettings(values)])),
    marks: linesOf(of('marks')),
    ...(runcVersion !== undefined && { runcVersion }),
  };
}

/** Returns sections by name. Throws for a missing one, because an answer that was cut off must not look empty. */
export function sectionReader(answer: string): (name: string) => string {
  const sections = sectionsOf(answer);
  return (name) => {
    const text = sections.get(name);
    if (text === undefined) throw new Error(`the answer has no section ${name}`);
    return text;
  };
}

function kubeletConfigOf(section: string): Fact<KubeletConfigFact> {
  const [line] = linesOf(section);
  if (line === undefined) return unknown('no kubelet configuration was found');
  const [path = '', size = '', content = ''] = fieldsOf(line, 3);
  const bytes = Buffer.from(content, 'base64');
  if (bytes.length < Number(size))
    return unknown(`${path} has ${size} bytes, which is too large for a kubelet configuration`);
  const text = utf8Of(bytes);
  if (text === undefined) return unknown(`${path} is not UTF-8 text`);
  return parseKubeletConfig(path, text);
}

/**
 * `systemctl show` prints `EnvironmentFiles=/etc/etcd.env (ignore_errors=no)`, one line a file,
 * and addresses with prefix lengths.
 */
function unitSettings(values: (property: string) => readonly string[]): UnitSettings {
  const environmentFiles = values('EnvironmentFiles').map((entry) => entry.replace(/ \(ignore_errors=\w+\)$/, ''));
  const allowed = values('IPAddressAllow').flatMap((entry) => entry.split(' '));
  return {
    environmentFiles: environmentFiles.filter((path) => path !== ''),
    allowedAddresses: allowed.filter((word) => word !== '').map((word) => word.replace(/\/(?:32|128)$/, '')),
  };
}
