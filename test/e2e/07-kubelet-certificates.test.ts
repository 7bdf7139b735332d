import { beforeAll, describe, expect, it } from 'vitest';
import { pollUntil } from '../../src/util/poll.ts';
import { podsOf } from '../lab-support/cluster-objects.ts';
import { askEach, read } from '../lab-support/on-machine.ts';
import { kubectl, type OperatorKubectl } from '../lab-support/operator-kubectl.ts';
import { isControlPlane, operatorOf, sharedCluster } from '../lab-support/shared-cluster.ts';
import type { Machine } from '../lab-support/test-lab.ts';

const APPROVER = 'kubewright-kubelet-approver';
const SERVING = '/var/lib/kubelet/pki/kubelet-server-current.pem';
const LOOKED_DEADLINE_MS = 60_000;
const RENEWED_DEADLINE_MS = 120_000;

/** Requests a certificate for any name and address, with the credentials of this machine's kubelet. */
function askFor(
  machine: Machine,
  request: string,
  { name, address }: Pick<Machine, 'name' | 'address'>,
): Promise<string> {
  const head =
    `{"apiVersion":"certificates.k8s.io/v1","kind":"CertificateSigningRequest","metadata":{"name":"${request}"},` +
    '"spec":{"signerName":"kubernetes.io/kubelet-serving","usages":["digital signature","server auth"],"request":"';
  return read(
    machine,
    [
      'set -e; d=$(mktemp -d); cd "$d"',
      String.raw`printf '[req]\ndistinguished_name=dn\nstring_mask=nombstr\n[dn]\n' > cnf`,
      'openssl req -new -config cnf -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 ' +
        `-nodes -keyout key -subj '/O=system:nodes/CN=system:node:${machine.name}' ` +
        `-addext 'subjectAltName=DNS:${name},IP:${address}' > request 2>/dev/null`,
      `printf '%s%s"}}' '${head}' "$(base64 -w0 request)" | ` +
        'kubectl --kubeconfig /etc/kubernetes/kubelet.conf create -f -',
      'rm -rf "$d"',
    ].join('\n'),
  );
}

/** CIS 1.2.5: API servers and metrics-server accept only kubelets with a certificate of the cluster's CA. */
describe('serving certificates of kubelets', () => {
  let machines: readonly Machine[];
  let operator: OperatorKubectl;
  let worker: Machine;
  let controlPlane: Machine;

  beforeAll(async () => {
    ({ machines } = sharedCluster());
    operator = await operatorOf(sharedCluster());
    worker = machines.find((machine) => !isControlPlane(machine))!;
    controlPlane = machines.find(isControlPlane)!;
  });

  it('are signed by the CA of the cluster, for the name and the address of the node', async () => {
    const shown = await askEach(machines, ({ address, name }) =>
      read(
        controlPlane,
        `openssl s_client -connect ${address}:10250 -CAfile /etc/kubernetes/pki/ca.crt -verify_return_error ` +
          `-verify_ip ${address} </dev/null 2>/dev/null | openssl x509 -noout -checkhost ${name}`,
      ),
    );
    for (const { name } of machines) expect(shown.get(name)).toContain('does match certificate');
  });

  it('let kubectl read logs and run commands on each node', async () => {
    const proxies = (await podsOf(operator, 'kube-system')).filter(({ name }) => name.startsWith('kube-proxy-'));
    // Other tests may have added nodes.
    expect(proxies.map(({ node }) => node)).toEqual(expect.arrayContaining(machines.map(({ name }) => name)));
    for (const { name } of proxies) {
      expect(await kubectl(operator, '-n', 'kube-system', 'logs', name, '--tail=1')).not.toBe('');
      expect(await kubectl(operator, '-n', 'kube-system', 'exec', name, '--', 'kube-proxy', '--version')).toContain(
        'Kubernetes',
      );
    }
  });

  it.each([
    ['name', 'csr-foreignname', () => ({ name: controlPlane.name, address: worker.address })],
    ['address', 'csr-foreignaddress', () => ({ name: worker.name, address: controlPlane.address })],
  ])("are not given to a node for another's %s", async (_what, request, names) => {
    await askFor(worker, request, names());
    try {
      await askEach(machines.filter(isControlPlane), async (machine) => {
        await read(machine, `systemctl restart ${APPROVER}`);
        const said = async () =>
          (await read(machine, `journalctl -u ${APPROVER} --no-pager`)).includes(
            `${request} of ${worker.name} stays pending`,
          )
            ? true
            : undefined;
        await pollUntil(said, { what: `the approver of ${machine.name} to refuse`, deadlineMs: LOOKED_DEADLINE_MS });
      });
      expect(await kubectl(operator, 'get', 'csr', request, '-o', 'jsonpath={.status}')).toBe('{}');
    } finally {
      await kubectl(operator, 'delete', 'csr', request);
    }
  });

  it('come again without a run of kubewright', async () => {
    await read(worker, `systemctl stop kubelet; rm -f /var/lib/kubelet/pki/kubelet-server-*; systemctl start kubelet`);
    const renewed = async () =>
      (await read(worker, `[ ! -e ${SERVING} ] || openssl x509 -in ${SERVING} -noout -ext subjectAltName`)) ||
      undefined;
    const names = await pollUntil(renewed, { what: 'a new serving certificate', deadlineMs: RENEWED_DEADLINE_MS });
    expect(names).toContain(`DNS:${worker.name}, IP Address:${worker.address}`);
  });
});
