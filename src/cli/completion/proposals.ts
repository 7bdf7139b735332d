import type { CliContext } from '../context.ts';

/** Proposals for an incomplete word. stricli passes the context of the command as `this`. */
export type Propose = (this: CliContext, partial: string) => Promise<readonly string[]>;

/** Names of labs on this machine. */
export const proposeLabNames: Propose = async function () {
  return unique((await machinesOf(this)).map(({ lab }) => lab));
};

/** Machines of labs: `cp-1` if only one lab has that name and the word does not contain a lab, otherwise `LAB/cp-1`. */
export const proposeMachineNames: Propose = async function (partial) {
  const machines = await machinesOf(this);
  const isOneOf = (name: string): boolean => machines.filter((machine) => machine.name === name).length > 1;
  return machines.map(({ lab, name }) => (partial.includes('/') || isOneOf(name) ? `${lab}/${name}` : name));
};

export const proposeArtifactNames: Propose = async function () {
  return (await this.verbs.artifacts()).artifactNames();
};

/** Kubernetes releases that this workstation knows. */
export const proposeKubernetesVersions: Propose = async function () {
  return (await this.verbs.artifacts()).kubernetesVersions();
};

/** Nodes of ./cluster.yaml, if it can be read. */
export const proposeNodeNames: Propose = async function () {
  const { readClusterFile } = await this.verbs.clusterFile();
  return readClusterFile().then(
    ({ cluster }) => cluster.nodes.map(({ name }) => name),
    () => [],
  );
};

async function machinesOf({ verbs }: CliContext): Promise<readonly { readonly lab: string; readonly name: string }[]> {
  const { listLabs } = await verbs.lab();
  return (await listLabs()).machines;
}

function unique(values: readonly string[]): readonly string[] {
  return [...new Set(values)];
}
