import { shownText } from '../../../facts/machine/credentials.ts';
import { USER_FILE_PATH } from '../../../model/node-system.ts';
import type { FoundCluster, FoundNode } from '../found-cluster.ts';
import type { Notes } from './notes.ts';

/** A place of the cluster file that also applies to later nodes: `spec`, or a pool. */
export interface Level {
  readonly path: readonly string[];
  readonly nodes: readonly FoundNode[];
}

/** Plans show `os.files`, and the cluster file goes into version control. */
const NAMES_SECRET = /(token|passw(or)?d|secret|key)\w*=/i;

/**
 * Writes a file of the nodes into `os.files` of the cluster, or else of each pool whose nodes agree, and returns those
 * levels. Only the copies of `users` count. The notes list each copy that later nodes do not get, with the reason.
 */
export function carryFile(
  found: FoundCluster,
  path: string,
  users: readonly FoundNode[],
  notes: Notes,
): readonly Level[] {
  const textOf = (node: FoundNode): string | undefined =>
    users.includes(node) ? node.survey.texts.get(path) : undefined;
  const agrees = ({ nodes }: Level): boolean => new Set(nodes.map(textOf)).size === 1;
  const whole = { path: ['spec'], nodes: found.nodes };
  const pools = [...new Set(users.flatMap(({ pool }) => pool ?? []))].map((name) => ({
    path: ['spec', 'pools', name],
    nodes: found.nodes.filter(({ pool }) => pool === name),
  }));
  const reasons = new Map(users.map((node) => [node, 'it differs between the nodes, and no pool agrees on it']));
  const carried: Level[] = [];
  for (const level of agrees(whole) ? [whole] : pools.filter(agrees)) {
    const [content] = level.nodes.map(textOf);
    const why =
      content === undefined ? 'it cannot be read' : (whyNotPlain(path, content, level) ?? whyOfNode(content, found));
    for (const node of level.nodes)
      if (why === undefined) reasons.delete(node);
      else if (reasons.has(node)) reasons.set(node, why);
    if (why !== undefined) continue;
    notes.set([...level.path, 'os', 'files', path], { content });
    carried.push(level);
  }
  for (const [{ name }, why] of reasons) notes.keeps(`${path}. Nodes that join later do not get it: ${why}`, name);
  return carried;
}

function whyNotPlain(path: string, text: string, { nodes }: Level): string | undefined {
  if (!USER_FILE_PATH.test(path) || path.includes('kubewright') || /[\0\uFFFD]/.test(text))
    return 'os.files cannot have it';
  if (!nodes.every(({ survey }) => survey.publicFiles.includes(path)))
    return 'it is a link, is private, or is outside /etc';
  return shownText(text) !== text || NAMES_SECRET.test(text) ? 'it may have a credential' : undefined;
}

function whyOfNode(text: string, { nodes, facts }: FoundCluster): string | undefined {
  const words = nodes.flatMap(({ name, address }) => [
    name.replace(/\..*/, ''),
    address,
    ...(facts.nodes[name]?.internalIPs ?? []),
  ]);
  const isInText = (word: string): boolean =>
    new RegExp(`(?<![a-z\\d])${RegExp.escape(word)}(?![a-z\\d])`, 'i').test(text);
  return words.some(isInText) ? 'it has the name or the address of a node' : undefined;
}
