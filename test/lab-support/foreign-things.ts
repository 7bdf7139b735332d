import { read } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

/**
 * Creates things of other software on a machine: network namespaces with names, one of them named like those of CNI
 * plugins, files that a deployment replaces or does not know, and a directory tree without files, as packages make it.
 */
export async function plantForeignThings(machine: Machine): Promise<void> {
  await plantForeignFiles(machine);
  await plantForeignNamespaces(machine);
}

export async function plantForeignFiles(machine: Machine): Promise<void> {
  await read(
    machine,
    [
      `printf 'theirs\\n' > /etc/crictl.yaml; chmod 640 /etc/crictl.yaml`,
      'mkdir -p /etc/containerd/certs.d /etc/kubernetes/manifests; echo x > /etc/containerd/certs.d/theirs',
    ].join('; '),
  );
}

async function plantForeignNamespaces(machine: Machine): Promise<void> {
  await read(machine, 'ip netns add foreign; ip netns add cni-foreign');
}
