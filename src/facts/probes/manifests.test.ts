import { describe, expect, it } from 'vitest';
import type { ManifestFact } from '../machine/machine-facts.ts';
import { parseManifest, parseManifests } from './manifests.ts';

const NOTE = 'kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint';

const parsed = (text: string): ManifestFact => parseManifest('/etc/kubernetes/manifests/kube-apiserver.yaml', text);

const manifest = (annotations: string): string =>
  [
    'apiVersion: v1',
    'kind: Pod',
    'metadata:',
    ...annotations.split('\n').map((line) => `  ${line}`),
    '  name: kube-apiserver',
    'spec:',
    '  containers:',
    '  - name: kube-apiserver',
    '',
  ].join('\n');

describe('the address that kubeadm noted for an API server', () => {
  it.each([
    ['as kubeadm writes it', `annotations:\n  ${NOTE}: 10.88.210.12:6443`, '10.88.210.12:6443'],
    ['quoted, among others', `annotations:\n  a.b/c: x\n  "${NOTE}": "10.88.210.12:6443"`, '10.88.210.12:6443'],
    ['of IPv6', `annotations:\n  ${NOTE}: '[fd00::12]:6443'`, '[fd00::12]:6443'],
    ['in a map of one line', `annotations: { ${NOTE}: "10.88.210.12:6443" }`, '10.88.210.12:6443'],
  ])('%s', (_, annotations, endpoint) =>
    expect(parsed(manifest(annotations))).toMatchObject({
      type: 'pod',
      name: 'kube-apiserver',
      advertisedEndpoint: endpoint,
    }),
  );

  it.each([
    ['there is none', 'labels: {}'],
    ['it is empty', `annotations:\n  ${NOTE}: ""`],
    ['it is a label', `labels:\n  ${NOTE}: 10.88.210.12:6443`],
    ['it is split into maps', 'annotations:\n  kubeadm:\n    kubernetes:\n      io/kube-apiserver: 10.88.210.12:6443'],
    ['it is a list', `annotations:\n  ${NOTE}: [10.88.210.12:6443]`],
  ])('is no note where %s', (_, annotations) => {
    const fact = parsed(manifest(annotations));
    expect(fact.type).toBe('pod');
    expect(fact).not.toHaveProperty('advertisedEndpoint');
  });

  it('is not believed of what is no pod, cut off, or no text', () => {
    const text = manifest(`annotations:\n  ${NOTE}: 10.88.210.12:6443`);
    expect(parsed(text.replace('kind: Pod', 'kind: ConfigMap'))).toMatchObject({
      type: 'broken',
      why: 'it contains no pod',
    });
    const printed = (sizeBytes: number, bytes: Buffer): ManifestFact | undefined =>
      parseManifests(btoa(`\0file|${sizeBytes}|/x\0/x\0${bytes.toString('latin1')}\0`))[0];
    expect(printed(5_000_000, Buffer.from(text))).toMatchObject({
      path: '/x',
      type: 'broken',
      why: 'it has 5000000 bytes, which is too large for a manifest',
    });
    expect(printed(2, Buffer.of(0xc3, 0x28))).toMatchObject({ type: 'broken', why: 'it is not UTF-8 text' });
  });
});

it('gives words and proxy variables with their lines, and host paths with whether the kubelet makes them', () => {
  const text = `apiVersion: v1
kind: Pod
metadata: { name: kube-scheduler }
spec:
  containers:
  - command: [/usr/local/bin/kube-scheduler, --leader-elect=true]
    args:
    - --v=2
    image: registry.k8s.io/kube-scheduler:v1.36.3
    env:
    - name: HTTPS_PROXY
      value: http://user:secret@proxy:3128
    - name: GOGC
      value: "50"
  volumes:
  - hostPath: { path: /etc/kubernetes/scheduler.conf, type: FileOrCreate }
  - hostPath:
      path: /etc/pki
`;
  const fact = parsed(text);
  expect(fact).toMatchObject({
    component: 'kube-scheduler',
    args: [
      { text: '/usr/local/bin/kube-scheduler', line: 6 },
      { text: '--leader-elect=true', line: 6 },
      { text: '--v=2', line: 8 },
    ],
    environment: [{ name: 'HTTPS_PROXY', line: 11 }],
    hostPaths: [
      { path: '/etc/kubernetes/scheduler.conf', line: 16, isMade: true },
      { path: '/etc/pki', line: 18, isMade: false },
    ],
  });
  expect(JSON.stringify(fact)).not.toContain('secret');
});
