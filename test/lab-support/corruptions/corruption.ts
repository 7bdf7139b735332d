import { writeFileSync } from 'node:fs';
import { parse, stringify } from 'yaml';
import { quote } from '../../../src/shell/quote.ts';
import { read } from '../on-machine.ts';
import { kubectl, kubectlJson, type OperatorKubectl } from '../operator-kubectl.ts';
import type { Machine } from '../test-lab.ts';

/** A healthy cluster of kubewright with the control planes cp-1 to cp-3 and the worker w-1. */
export interface World {
  readonly machines: readonly Machine[];
  readonly operator: OperatorKubectl;
}

/** Undoes the corruption, so that the cluster is healthy again. */
export type Undo = () => Promise<void>;

/** One fault in a healthy cluster, on its machines or in its objects. */
export interface Corruption {
  /** The name of the recorded case with the same fault (src/rules/testing). */
  readonly wrong: string;
  /** The only code that reports it. */
  readonly code: string;
  readonly spoil: (world: World) => Promise<Undo>;
}

export function machineNamed({ machines }: World, name: string): Machine {
  const machine = machines.find((candidate) => candidate.name === name);
  if (machine === undefined) throw new Error(`no machine ${name}`);
  return machine;
}

export const addressOf = (world: World, name: string): string => machineNamed(world, name).address;

/** An address of the lab without a machine. */
export const addressOfNobody = (world: World): string => addressOf(world, 'cp-1').replace(/\d+$/, '99');

/** The place of an entry of a ConfigMap. */
export interface Entry {
  readonly namespace: string;
  readonly name: string;
  readonly key: string;
}

export const KUBEADM_CONFIG: Entry = { namespace: 'kube-system', name: 'kubeadm-config', key: 'ClusterConfiguration' };
export const KUBELET_CONFIG: Entry = { namespace: 'kube-system', name: 'kubelet-config', key: 'kubelet' };
export const KUBE_PROXY_CONFIG: Entry = { namespace: 'kube-system', name: 'kube-proxy', key: 'config.conf' };
export const KUBE_PROXY_KUBECONFIG: Entry = { namespace: 'kube-system', name: 'kube-proxy', key: 'kubeconfig.conf' };
export const CLUSTER_INFO: Entry = { namespace: 'kube-public', name: 'cluster-info', key: 'kubeconfig' };

/** Replaces an entry of a ConfigMap. Undo restores the old text. */
export async function changeEntry(
  { operator }: World,
  { namespace, name, key }: Entry,
  change: (text: string) => string,
): Promise<Undo> {
  const { data } = await kubectlJson<{ readonly data: Readonly<Record<string, string>> }>(
    operator,
    'get',
    'configmap',
    name,
    '--namespace',
    namespace,
  );
  const was = data[key] ?? '';
  const text = change(was);
  if (text === was) throw new Error(`${namespace}/${name} ${key} did not change`);
  const write = async (value: string): Promise<void> => {
    await kubectl(
      operator,
      ...[
        'patch',
        'configmap',
        name,
        '--namespace',
        namespace,
        '--type',
        'merge',
        '--patch',
        JSON.stringify({ data: { [key]: value } }),
      ],
    );
  };
  await write(text);
  return async () => write(was);
}

/** The same for a YAML document in an entry. */
export async function changeDocument(world: World, entry: Entry, change: (document: Tree) => void): Promise<Undo> {
  return changeEntry(world, entry, (text) => {
    const document = parse(text) as Tree;
    change(document);
    return stringify(document);
  });
}

/** A document whose structure the tests know. */
export type Tree = Record<string, unknown>;

/** Runs a script on a machine that changes or creates one file. Undo restores the old file with its mode and owner. */
export async function changeFile(world: World, on: string, path: string, script: string): Promise<Undo> {
  const machine = machineNamed(world, on);
  const kept = '/run/kubewright-test-kept';
  const file = quote(path);
  await read(
    machine,
    `set -e\nrm -rf ${kept}\n[ ! -e ${file} ] || cp -a ${file} ${kept}\n${script}\n! cmp -s ${file} ${kept}`,
  );
  return async () => {
    await read(machine, `set -e\nrm -f ${file}\n[ ! -e ${kept} ] || mv ${kept} ${file}`);
  };
}

/** A `sed` expression for one file. */
export async function editFile(world: World, on: string, path: string, expression: string): Promise<Undo> {
  return changeFile(world, on, path, `sed -i -E ${quote(expression)} ${quote(path)}`);
}

export async function createObject(operator: OperatorKubectl, object: object): Promise<void> {
  const file = `${operator.kubeconfig}.object.json`;
  writeFileSync(file, JSON.stringify(object));
  await kubectl(operator, 'create', '--filename', file);
}
