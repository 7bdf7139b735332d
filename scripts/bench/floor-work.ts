import { randomBytes } from 'node:crypto';
import { chmod, mkdir, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { stringify } from 'yaml';
import * as z from 'zod';
import type { ContentJson, PlanFileJson, PlanJson, PlanStepJson } from '../../src/contract/plan.ts';
import { KUBELET_ADDRESSES } from '../../src/facts/kubelet-addresses.ts';
import { ENCRYPTION_CONFIG } from '../../src/shell/remote-paths.ts';
import { encryptionConfig } from '../../src/model/encryption-config.ts';

const ready = z.object({ name: z.string(), sha256: z.string(), path: z.string() });
/**
 * Artifacts that are missing in the cache have neither digest nor path.
 * Packages for machines without a mirror come only with the first bundle.
 */
const artifactList = z.object({ artifacts: z.array(z.union([ready, z.object({ state: z.literal('missing') })])) });

export interface FloorInput {
  readonly directory: string;
  readonly sshConfig: string;
  readonly plan: PlanJson;
  /** The output of `kubewright artifacts list -o json`. */
  readonly artifacts: unknown;
  readonly nodes: readonly {
    readonly name: string;
    readonly role: 'control-plane' | 'worker';
    readonly address: string;
  }[];
}

/** Archives that machines of a role import. */
const ARCHIVES = {
  'control-plane': ['images-control-plane', 'images-node', 'images-policy'],
  worker: ['images-node', 'images-policy'],
} as const;
const MADE_BY_INIT = /@(?:cluster-ca|pki\/.*)@/;
/** `ln -sfn /usr/local/lib/kubewright/store/SHA256/NAME PATH`, the command that a plan shows for a program. */
const PROGRAM = /^ln -sfn \S+\/store\/([0-9a-f]{64})\/\S+ (\/\S+)$/;

/**
 * Prepares the input for `bench/floor.sh`: the files, programs and archives in a plan for bare machines,
 * arranged as on each machine.
 */
export async function writeFloorWork({
  directory,
  sshConfig,
  plan,
  artifacts: listed,
  nodes,
}: FloorInput): Promise<void> {
  const artifacts = artifactList.parse(listed).artifacts.filter((artifact) => 'path' in artifact);
  const pathOf = (by: (artifact: (typeof artifacts)[number]) => boolean): string => artifacts.find(by)?.path ?? '';
  const write = async (path: string, text: string): Promise<void> => {
    await mkdir(dirname(join(directory, path)), { recursive: true });
    await writeFile(join(directory, path), text);
  };
  await write('hosts', nodes.map(({ name, role }) => `${name} ${role}\n`).join(''));
  await write('ssh_config', sshConfig);
  for (const [role, names] of Object.entries(ARCHIVES))
    await write(`images/${role}`, names.map((name) => `${pathOf((artifact) => artifact.name === name)}\n`).join(''));
  const data = Object.fromEntries(nodes.map(({ name, address }) => [name, address]));
  await write(
    'objects/addresses.yaml',
    `---\n${stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: KUBELET_ADDRESSES, data })}`,
  );
  const keys = encryptionConfig([{ name: 'key-1', secret: randomBytes(32).toString('base64') }]);
  for (const { name, role } of nodes)
    if (role === 'control-plane') await write(`tree/${name}${ENCRYPTION_CONFIG}`, keys);
  const first = nodes.find(({ role }) => role === 'control-plane')?.name;
  const place = async (step: PlanStepJson, kind: string, { path, mode, content }: PlanFileJson): Promise<void> => {
    const node = nodeOf(step);
    const text = textOf(plan, content);
    if (kind === 'kubeadm-init' && node !== first) return write(`kubeadm/${node}.yaml`, asJoin(text, plan));
    if (kind.startsWith('kubeadm-')) return write(`kubeadm/${node}.yaml`, text);
    if (kind === 'objects') return write(`objects/${`${step.id} ${path}`.replaceAll(/\W/g, '-')}.yaml`, `---\n${text}`);
    // Files that kubeadm init creates are taken from the first control plane. The key for Secrets is already there.
    if (MADE_BY_INIT.test(text) || path === ENCRYPTION_CONFIG) return undefined;
    await write(`tree/${node}${path}`, text);
    return chmod(join(directory, 'tree', node, path), Number.parseInt(mode, 8));
  };
  const install = async (node: string, sha256: string, path: string): Promise<void> => {
    const link = join(directory, 'tree', node, path);
    await mkdir(dirname(link), { recursive: true });
    const target = pathOf((artifact) => artifact.sha256 === sha256);
    await symlink(target, link);
  };
  for (const step of plan.steps) {
    for (const { file, command, kind } of step.actions) {
      if (file !== undefined) await place(step, kind, file);
      const [, sha256, path] = PROGRAM.exec(command ?? '') ?? [];
      if (sha256 !== undefined && path !== undefined) await install(nodeOf(step), sha256, path);
    }
  }
}

const block = (key: string): RegExp => new RegExp(`^${key}:\\n(?: .*\\n)+`, 'm');

/** With plain kubeadm, only one control plane runs init. The others find the cluster as a worker does. */
function asJoin(init: string, plan: PlanJson): string {
  const content = plan.steps.flatMap(({ actions }) => actions).find(({ kind }) => kind === 'kubeadm-join')
    ?.file?.content;
  const [discovery] = block('discovery').exec(content === undefined ? '' : textOf(plan, content)) ?? [];
  if (discovery === undefined) throw new Error('the plan joins no worker');
  const [own = ''] = init.split(/^---$/m);
  return own
    .replace('InitConfiguration', 'JoinConfiguration')
    .replace(block('localAPIEndpoint'), (lines) => `controlPlane:\n${lines.replaceAll(/^(?=.)/gm, '  ')}`)
    .replace(block('bootstrapTokens'), discovery)
    .replace(block('skipPhases'), '');
}

function nodeOf({ on }: PlanStepJson): string {
  return 'lane' in on ? on.lane : '';
}

/** The text of a file, with `@name@` for values that exist only during a run. */
export function textOf({ texts }: PlanJson, content: ContentJson): string {
  const parts = 'slot' in content ? [content] : content;
  return parts.map((part) => ('slot' in part ? `@${part.slot}@` : (texts[part.text] ?? ''))).join('');
}
