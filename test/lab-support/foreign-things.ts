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

export async function plantForeignNamespaces(machine: Machine): Promise<void> {
  await read(machine, 'ip netns add foreign; ip netns add cni-foreign');
}

/** A container of other software on the machine's containerd, as `NAMESPACE/NAME`. */
export const GUEST = 'theirs/guest';

/** Starts the container on a control plane. It runs a program without libraries that only waits. */
export async function startGuest(machine: Machine): Promise<void> {
  const [space, name] = GUEST.split('/');
  await read(
    machine,
    [
      'set -e',
      'mkdir -p /srv/guest/bin; cp "$(readlink -f "$(command -v kubectl)")" /srv/guest/bin/guest-waits',
      `ctr -n ${space} run --detach --null-io --rootfs /srv/guest ${name} /bin/guest-waits proxy ` +
        '--port=8099 --server=http://127.0.0.1:9',
    ].join('\n'),
  );
}

/**
 * The content of one of the namespaces, if both can still be entered.
 * Their files may exist although the namespaces do not work.
 */
export async function enterForeignNamespace(machine: Machine): Promise<string> {
  return read(
    machine,
    'nsenter --net=/run/netns/foreign true && ' +
      'nsenter --net=/run/netns/cni-foreign cat /proc/net/dev 2>&1 || echo "cannot be entered"',
  );
}
