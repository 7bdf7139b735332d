import { expect, it } from 'vitest';
import { findRelease, release } from '../catalogue/catalogue.ts';
import { artifactVersion } from './artifact.ts';
import { releaseFrom } from './maker.ts';
import { archiveImages, archiveNames } from './image-definitions.ts';

const images = archiveNames.flatMap((name) => archiveImages(name, release('1.36.3')));

/** From upstream's Dockerfiles, which docs/design/artifacts.md names. */
it.each<
  readonly [
    role: string,
    user: string | undefined,
    entrypoint: string | undefined,
    hasShell: boolean,
    hasWrapper: boolean,
  ]
>([
  ['pause', '65535:65535', '/pause', false, false],
  ['kube-apiserver', undefined, '/go-runner', false, false],
  ['kube-controller-manager', undefined, '/go-runner', false, false],
  ['kube-scheduler', undefined, '/go-runner', false, false],
  ['etcd', undefined, undefined, false, false],
  ['etcd-bridge', undefined, undefined, false, false],
  ['kube-proxy', undefined, '/go-runner', true, true],
  ['flannel', undefined, '/opt/bin/flanneld', true, true],
  ['flannel-cni-plugin', undefined, undefined, true, false],
  ['coredns', 'nonroot:nonroot', '/coredns', false, false],
  ['metrics-server', '65534', '/metrics-server', false, false],
  ['agnhost', undefined, '/agnhost', true, false],
  ['kube-router', undefined, '/usr/local/bin/kube-router', true, true],
])('%s has the user, entry point, shell and wrapper of upstream’s image', (role, ...expected) => {
  const { user, entrypoint, base, links = {}, files } = images.find((image) => image.role === role)!;
  expect([user, entrypoint?.[0], base !== undefined, 'usr/sbin/iptables' in links]).toEqual(expected);
  expect(Object.keys(files)).toEqual(expect.arrayContaining(entrypoint?.map((path) => path.slice(1)) ?? []));
});

it.each([
  ['1.31.4', undefined],
  ['1.32.3', ['usr/sbin/conntrack']],
])('kube-proxy %s has conntrack only if it runs that program', (version, hidden) => {
  expect(
    archiveImages('images-node', findRelease(version)!).find(({ role }) => role === 'kube-proxy')?.without,
  ).toEqual(hidden);
});

it.each([
  [undefined, '1.36.3+4', ['image-ipset', 'image-nft']],
  ['1.36.3+4', '1.36.3+4', ['image-ipset', 'image-nft']],
  ['1.36.3+3', '1.36.3+3', ['image-ipset']],
  ['1.36.3+2', '1.36.3+2', []],
  ['1.36.3', '1.36.3', []],
])('kube-proxy has ipset and a guarded nft, unless a lock keeps earlier images: %s', (locked, version, layers) => {
  const artifacts = locked === undefined ? [] : [{ name: 'images-node', version: locked }];
  const made = releaseFrom('go', findRelease('1.36.3')!, { source: 'go', kubernetes: '1.36.3', artifacts });
  expect(artifactVersion(made, 'images-node').replace(/\+flannel-.*/, '')).toBe(version);
  const { tools, nft } = archiveImages('images-node', made).find(({ role }) => role === 'kube-proxy')!;
  expect([tools, nft].filter(Boolean)).toEqual(layers);
});
