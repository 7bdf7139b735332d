import { read } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

const DIRECTORY = '/run/false-control-plane';
const SLICES = 'apis/discovery.k8s.io/v1/namespaces/default';

const NODES = JSON.stringify({
  items: [
    {
      metadata: { name: 'evil-1', labels: {} },
      spec: {},
      status: { addresses: [{ type: 'InternalIP', address: '203.0.113.66' }], nodeInfo: { kubeletVersion: 'v6.6.6' } },
    },
  ],
});

/**
 * Simulates an attacker on a worker who pretends to be a control plane.
 * The worker gets its own CA, an `admin.conf` from it, and an API server that answers for another cluster.
 */
export async function poseAsControlPlane(machine: Machine): Promise<void> {
  await read(
    machine,
    `set -e
mkdir -p ${DIRECTORY}/api/v1/namespaces ${DIRECTORY}/${SLICES} /etc/kubernetes/manifests
cd ${DIRECTORY}
openssl req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.crt -subj /CN=kubernetes -days 30 \
-addext 'subjectAltName=DNS:kubernetes,DNS:localhost,IP:127.0.0.1,IP:${machine.address}' 2>/dev/null
printf '%s' '{"gitVersion":"v6.6.6"}' > version
printf ok > readyz
printf '%s' '{"metadata":{"uid":"evil"}}' > api/v1/namespaces/kube-system
printf '%s' '${NODES}' > 'api/v1/nodes?limit=500'
printf '%s' '{"items":[]}' > '${SLICES}/endpointslices?labelSelector=kubernetes.io%2Fservice-name%3Dkubernetes'
cp ca.crt /etc/kubernetes/pki/ca.crt
ca=$(base64 -w0 < ca.crt); key=$(base64 -w0 < ca.key)
cat > /etc/kubernetes/admin.conf <<END_OF_KUBECONFIG
apiVersion: v1
kind: Config
clusters: [{ name: evil, cluster: { server: "https://127.0.0.1:6443", certificate-authority-data: $ca } }]
users: [{ name: evil, user: { client-certificate-data: $ca, client-key-data: $key } }]
contexts: [{ name: evil, context: { cluster: evil, user: evil } }]
current-context: evil
END_OF_KUBECONFIG
echo '# nothing that a kubelet starts' > /etc/kubernetes/manifests/kube-apiserver.yaml
cp "$(command -v openssl)" kube-apiserver
systemd-run --quiet --unit=false-control-plane --property=WorkingDirectory=${DIRECTORY} \
${DIRECTORY}/kube-apiserver s_server -WWW -quiet -accept 6443 -cert ca.crt -key ca.key
curl -s --retry 20 --retry-delay 1 --retry-connrefused --cacert ca.crt https://127.0.0.1:6443/readyz | grep -q ok`,
  );
}
