import { addHosts } from './add-hosts.ts';
import { ASK_ANSIBLE, inventoryError } from './inventory-error.ts';
import { Inventory, type Group } from './inventory.ts';
import { readIni } from './read-ini.ts';
import { isVault, readYaml } from './read-yaml.ts';
import { isDictionary, isList, placeWords, textOf, type Dictionary, type TextFile, type Variable } from './variable.ts';

const INI_SECTION = /^\[[^\]\s]+\]/m;
/** The start of the first line that is no comment. */
const YAML_START = /^(---|%YAML|\{|\S+ *:(\s|$))/;
const YAML_NAME = /\.(ya?ml|json)$/;

/**
 * Reads the files with hosts and groups, in this order.
 * Throws `inventory-invalid`, also where Ansible would only warn and lose hosts.
 */
export function readSources(path: string, sources: readonly TextFile[]): Inventory {
  const inventory = new Inventory({ file: path, line: 1 });
  for (const source of sources) readSource(inventory, source);
  return inventory;
}

function readSource(inventory: Inventory, source: TextFile): void {
  const { path, text } = source;
  const start = { file: path, line: 1 };
  if (isVault(text)) throw inventoryError(start, 'the file is encrypted with Ansible Vault', ASK_ANSIBLE);
  if (text.includes('\0')) throw inventoryError(start, 'the file is not text');
  if (path.endsWith('.toml'))
    throw inventoryError(start, 'kubewright reads INI, YAML and JSON, but not TOML', ASK_ANSIBLE);
  if (text.startsWith('#!') && !YAML_NAME.test(path))
    throw inventoryError(start, 'the file is a script, and kubewright runs none', ASK_ANSIBLE);
  if (!isYaml(source)) return readIni(inventory, source);
  const top = readYaml(source);
  const plugin = top.get('plugin');
  if (typeof plugin?.value === 'string')
    throw inventoryError(
      plugin.place,
      'the file configures a plugin of Ansible, and kubewright runs none',
      ASK_ANSIBLE,
    );
  readGroups(inventory, top);
}

/** Ansible tries one parser after another, so the content counts more than the name. */
function isYaml({ path, text }: TextFile): boolean {
  const first = text.split('\n').find((line) => /^\s*[^\s#;]/.test(line)) ?? '';
  if (INI_SECTION.test(text) || INI_SECTION.test(first.trim())) return false;
  return YAML_NAME.test(path) || YAML_START.test(first.trim());
}

/**
 * Adds an inventory in YAML or JSON. That includes the output of `ansible-inventory --list` and of scripts, with lists
 * of names and `_meta`.
 */
function readGroups(inventory: Inventory, top: Dictionary): void {
  for (const entry of top.values()) if (entry.name !== '_meta') readGroup(inventory, entry);
  const meta = top.get('_meta')?.value;
  const hostVariables = isDictionary(meta) ? meta.get('hostvars') : undefined;
  for (const entry of hostVariables === undefined ? [] : entriesOf(hostVariables)) {
    const host = inventory.hosts.get(entry.name);
    if (host !== undefined) for (const variable of entriesOf(entry)) inventory.define(host, variable);
  }
}

function readGroup(inventory: Inventory, entry: Variable): Group {
  const group = inventory.addGroup(entry.name, entry.place);
  if (isList(entry.value)) readSection(inventory, group, { ...entry, name: 'hosts' });
  else if (isDictionary(entry.value))
    for (const section of entry.value.values()) readSection(inventory, group, section);
  else if (entry.value !== null)
    inventory.notes.push(`${placeWords(entry.place)}: skipped an entry that is not a group`);
  return group;
}

function readSection(inventory: Inventory, group: Group, section: Variable): void {
  if (section.name === 'vars') for (const variable of entriesOf(section)) inventory.define(group, variable);
  else if (section.name === 'children')
    for (const child of membersOf(section)) inventory.addChild(group, readGroup(inventory, child), child.place);
  else if (section.name === 'hosts')
    for (const host of membersOf(section))
      addHosts(inventory, group, { pattern: host.name, place: host.place, variables: entriesOf(host) });
  else
    inventory.notes.push(`${placeWords(section.place)}: skipped a key of a group that is not hosts, children or vars`);
}

/** Hosts or groups: a map, a list of names, or one name. */
function membersOf(section: Variable): readonly Variable[] {
  const { value, place } = section;
  if (typeof value === 'string') return [{ name: value, value: null, place }];
  if (!isList(value)) return entriesOf(section);
  return value.map((item) => {
    const name = textOf(item);
    if (name === undefined) throw inventoryError(place, 'expected a map of names, not a list of maps');
    return { name, value: null, place };
  });
}

function entriesOf({ value, place }: Variable): readonly Variable[] {
  if (value === null || value === '') return [];
  if (!isDictionary(value)) throw inventoryError(place, 'expected a map of names and values');
  return [...value.values()];
}
