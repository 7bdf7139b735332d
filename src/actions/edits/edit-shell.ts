import { coreRef } from '../../facts/writes/api-write.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { deleting } from '../deleting.ts';
import { ADMITTED } from '../kinds/admitted-shell.ts';
import { ALL_NODES, OWNER_UID, taintWord, type Changes, type Edit } from './edit.ts';

const changeWords = (changes: Changes): readonly string[] =>
  Object.entries(changes).map(([key, value]) => (value === null ? `${key}-` : `${key}=${value}`));

function onNode(verb: string, node: string, words: readonly string[]): readonly string[] {
  return words.length === 0
    ? []
    : [kubectl(verb, node === ALL_NODES ? 'nodes' : 'node', node, '--overwrite', ...words)];
}

function onConfigMap(verb: string, configMap: string, ...words: readonly string[]): string {
  const { namespace = '', name } = coreRef('ConfigMap', configMap);
  return kubectl('-n', namespace, verb, 'configmap', name, ...words);
}

function deletion({ kind, namespace, names }: Extract<Edit, { edit: 'delete' }>, ...words: readonly string[]): string {
  const within = namespace === undefined ? [] : ['-n', namespace];
  return kubectl(...within, 'delete', kind.toLowerCase(), ...names, ...words);
}

/**
 * The commands that a plan shows. `apply --plan` compares them as text,
 * so another spelling makes it reject the plans that users have reviewed.
 */
export function commandsOf(edit: Edit): readonly string[] {
  switch (edit.edit) {
    case 'entries':
      return [onConfigMap('patch', edit.configMap, '--type=merge', '-p', JSON.stringify({ data: edit.data }))];
    case 'all-entries':
      return [onConfigMap('replace', edit.configMap)];
    case 'labels':
      return onNode('label', edit.node, changeWords(edit.labels));
    case 'annotations':
      return onNode('annotate', edit.node, changeWords(edit.annotations));
    case 'unannotate':
      return [kubectl('annotate', 'node', ...edit.nodes, ...edit.keys.map((key) => `${key}-`))];
    case 'taints':
      return onNode('taint', edit.node, [...edit.taints.map(taintWord), ...(edit.drop ?? []).map((id) => `${id}-`)]);
    case 'untaint':
      return [
        `taints=$(${kubectl('get', 'node', edit.node, '-o', 'jsonpath={range .spec.taints[*]} {.key}:{.effect} {end}')})`,
        `case $taints in *" ${edit.id} "*) ${onNode('taint', edit.node, [`${edit.id}-`]).join()} ;; esac`,
      ];
    case 'cordon':
      return [kubectl(edit.isCordoned ? 'cordon' : 'uncordon', edit.node)];
    case 'apply':
      return [
        `uid=$(${kubectl('get', 'node', edit.owner, '-o', 'jsonpath={.metadata.uid}')})`,
        `${command('printf', '%s', JSON.stringify(edit.object))} | sed "s/${OWNER_UID}/$uid/" | ` +
          kubectl('apply', '--server-side', '--force-conflicts', '--field-manager=kubewright', '-f', '-'),
      ];
    case 'delete':
      return [deletion(edit, '--ignore-not-found', ...(edit.skipsWait ? ['--wait=false'] : []))];
  }
}

/** Does not use `kubectl apply`, which would keep entries that somebody has added. */
function replacing({ configMap, data }: Extract<Edit, { edit: 'all-entries' }>): readonly string[] {
  const { apiVersion, kind, ...metadata } = coreRef('ConfigMap', configMap);
  return [
    `${command('printf', '%s', JSON.stringify({ apiVersion, kind, metadata, data }))} > "$KW_IN/entries.json"`,
    `write() { ${kubectl()} "$1" --validate=false -f "$KW_IN/entries.json"; }`,
    `said=$(write replace 2>&1) || case $said in *'(NotFound)'*) write create ;; *) printf '%s\\n' "$said"; exit 1 ;; esac`,
  ];
}

/** Linux takes no argument of more than 128 KiB. The list of some thousand nodes is longer. */
const LONGEST_PATCH = 100_000;

/** The commands that the script runs. */
function sentFor(edit: Edit): readonly string[] {
  const patch = edit.edit === 'entries' ? JSON.stringify({ data: edit.data }) : '';
  if (edit.edit !== 'entries' || patch.length <= LONGEST_PATCH) return commandsOf(edit);
  return [
    `${command('printf', '%s', patch)} > "$KW_IN/entries.json"`,
    `${onConfigMap('patch', edit.configMap, '--type=merge', '--patch-file')} "$KW_IN/entries.json"`,
  ];
}

function linesOf(edit: Edit, awaitsWebhooks: boolean): readonly string[] {
  const commands = sentFor(edit);
  if (edit.edit === 'all-entries') return replacing(edit);
  if (edit.edit === 'untaint' || edit.edit === 'apply') return commands;
  if (edit.edit === 'delete' && edit.skipsWait !== true) {
    const awaited = awaitsWebhooks ? [`admitted ${deletion(edit, '--dry-run=server')} > /dev/null || :`] : [];
    return [...awaited, ...commands.map(deleting)];
  }
  const sent = commands.map((line) => (awaitsWebhooks ? `admitted ${line}` : line));
  // kubectl prints a line for each node.
  if ('node' in edit && edit.node === ALL_NODES) return sent.map((line) => `${line} > /dev/null`);
  if (edit.edit !== 'entries' || edit.ifMissing === undefined) return sent;
  const found = `found=$(${onConfigMap('get', edit.configMap, '--ignore-not-found', '-o', 'name')})`;
  return edit.ifMissing === 'create'
    ? [found, `[ -n "$found" ] || ${onConfigMap('create', edit.configMap)}`, ...sent]
    : [found, ...sent.map((line) => `[ -z "$found" ] || ${line}`)];
}

/** Makes the edits in their order. With `awaitsWebhooks`, patches and deletions wait for a webhook that is down. */
export function shellOf(edits: readonly Edit[], awaitsWebhooks = false): string {
  const lines = edits.flatMap((edit) => linesOf(edit, awaitsWebhooks));
  return [...(awaitsWebhooks ? [ADMITTED] : []), ...lines].join('\n');
}
