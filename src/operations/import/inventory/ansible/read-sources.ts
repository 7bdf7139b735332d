import { ASK_ANSIBLE, inventoryError } from './inventory-error.ts';
import { Inventory } from './inventory.ts';
import { readGroups } from './read-groups.ts';
import { readIni } from './read-ini.ts';
import { isVault, readYaml } from './read-yaml.ts';
import type { TextFile } from './variable.ts';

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
