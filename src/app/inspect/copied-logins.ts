import type { ProbeRequest } from '../../facts/probe-request.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';

/** A kubeconfig of a person with a certificate of its own. Nothing renews it. */
export interface CopiedLogin {
  readonly node: string;
  readonly path: string;
  readonly notAfter: string;
}

/** `kubeadm init` prints commands that copy `admin.conf` to the home directory of the user who ran it. */
function copiedPaths({ ssh, sshOf }: Pick<Cluster, 'ssh' | 'sshOf'>): readonly string[] {
  const users = new Set([ssh, ...sshOf.values()].map(({ user }) => user));
  return [...users, 'root']
    .filter((user, index, all) => all.indexOf(user) === index)
    .map((user) => `${user === 'root' ? '/root' : `/home/${user}`}/.kube/config`);
}

export function copyProbes(cluster: Cluster): readonly ProbeRequest[] {
  return copiedPaths(cluster).map((path) => ({ probe: 'kubeconfig', path }));
}

/** The copies on the machines of the cluster. */
export function copiedLogins(cluster: Cluster, snapshot: Pick<Snapshot, 'hosts'>): readonly CopiedLogin[] {
  return knownHosts(snapshot).flatMap(([node, { kubeconfigs }]) =>
    copiedPaths(cluster).flatMap((path) => {
      const certificate = kubeconfigs[path]?.clientCertificate;
      return certificate === undefined ? [] : [{ node, path, notAfter: certificate.notAfter }];
    }),
  );
}
