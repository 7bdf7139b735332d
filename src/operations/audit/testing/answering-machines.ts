import { AppError } from '../../../errors/app-error.ts';
import type { Topic } from '../../../facts/question.ts';
import { encoded, recorded } from '../../../facts/testing/recorded-answers.ts';
import type { Host } from '../../../hosts/host.ts';
import { readingHost } from '../../../app/testing/reading-host.ts';

export interface Fake {
  readonly hostname: string;
  readonly address: string;
  readonly isControlPlane: boolean;
  /** It has no part of Kubernetes. */
  readonly isBare?: true;
  /** The address at which its kubelet looks for the API. */
  readonly server?: string;
  /** The CA in its kubeconfig, one of `AUTHORITIES`. */
  readonly ca?: string;
  /** Its API server has no certificate from the cluster's CA. */
  readonly isFalse?: true;
}

export const base64 = (text: string): string => Buffer.from(text).toString('base64');
/** Self-signed CAs, by name. */
const AUTHORITIES: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries({
    good:
      'MIIBNDCB56ADAgECAhQC3YU2wnnbphaQGXNBF8Ua06y6IDAFBgMrZXAwDzENMAsGA1UEAwwEZ29vZDAgFw0yNjEyMTcyMTI0MjZaGA8' +
      'yMTI2MTEyMzIxMjQyNlowDzENMAsGA1UEAwwEZ29vZDAqMAUGAytlcAMhANGw+/1/77hskiUXW0kJQdyJ1Wkpnda30xFqossXbWU9o1' +
      'MwUTAdBgNVHQ4EFgQUjnsdSRwE3D6iN535cEk6mPcOhs4wHwYDVR0jBBgwFoAUjnsdSRwE3D6iN535cEk6mPcOhs4wDwYDVR0TAQH/' +
      'BAUwAwEB/zAFBgMrZXADQQBMIbiwC+MgJcYc85SLXku+nw/YV7ywiQ0uYFBTUBZ9ciEzFKwfwqe2ohwbhijC78592hdTqfebCgZjjI5UfbQC',
    evil:
      'MIIBNDCB56ADAgECAhRPCbC8KA4szAcYxErJffvDPyaFcTAFBgMrZXAwDzENMAsGA1UEAwwEZXZpbDAgFw0yNjEyMTcyMTI0MjZaGA8' +
      'yMTI2MTEyMzIxMjQyNlowDzENMAsGA1UEAwwEZXZpbDAqMAUGAytlcAMhAEiZQfIYSxLAWSrzqU64adIVSBYhIg2FNFHawEQ8WnqAo1' +
      'MwUTAdBgNVHQ4EFgQUKQaa5CS9TXPktmyEJqvtuUIRTtwwHwYDVR0jBBgwFoAUKQaa5CS9TXPktmyEJqvtuUIRTtwwDwYDVR0TAQH/' +
      'BAUwAwEB/zAFBgMrZXADQQAhTCjzw2Hqg5fMTPyUThNxSrO1taVf9t+4mBvapnmmV8OdLF31iVHPDjR3mC1yWZCS5Du0StWMII6VInSrUQMA',
  }).map(([name, der]) => [name, `-----BEGIN CERTIFICATE-----\n${der}\n-----END CERTIFICATE-----\n`]),
);

const withExits = (sections: Readonly<Record<string, string>>): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(sections).flatMap(([name, text]) => [
      [name, text],
      [`${name}.exit`, '0'],
      [`${name}.error`, ''],
    ]),
  );

function discovered({ hostname, address, isControlPlane, isBare }: Fake): string {
  const kubelet = `10|20|${base64('kubelet\0--kubeconfig=/etc/kubernetes/kubelet.conf\0')}|kubelet.service|`;
  const apiServer = `11|21|${base64(
    `kube-apiserver\0--advertise-address=${address}\0--etcd-cafile=/` +
      'a\0--etcd-certfile=/b\0--etcd-keyfile=/c\0--etcd-servers=https://127.0.0.1:2379\0',
  )}||`;
  return encoded({
    identity: `${hostname}\n${hostname}-id\n\nmac|eth0|02:00:00:00:00:01\n`,
    container: 'none\n',
    addresses: `1: lo    inet 127.0.0.1/8 scope host lo\n2: eth0    inet ${address}/24 scope global eth0\n`,
    processes: isBare
      ? `12|22|${base64('dockerd\0')}|docker.service|`
      : [kubelet, ...(isControlPlane ? [apiServer] : [])].join('\n'),
    kubelet: '',
    manifests: '',
    units: '',
    runc: '',
    marks: '',
  });
}

function inspected({ server = 'https://127.0.0.1:6443', isBare, ca }: Fake): string {
  return encoded({
    certificates: '',
    directories: '',
    keys: '',
    kubeconfigs: isBare
      ? ''
      : `#/etc/kubernetes/kubelet.conf\n5:    server: ${server}\n` +
        (ca === undefined ? '' : `6:    certificate-authority-data: ${base64(AUTHORITIES[ca] ?? '')}\n`),
    servers: '',
    files: '',
    environment: '',
    balancers: '',
    joins: '',
  });
}

/** Three control planes and a worker, as recorded: cp-1 to cp-3 at 10.88.210.11 to 13, w-1 at 10.88.210.21. */
export function clusterAnswer(more: Readonly<Record<string, string>> = {}): string {
  const {
    version = '',
    nodes = '',
    system = '',
    members = '',
    health = '',
    status = '',
    slices = '',
  } = recorded('cluster');
  return encoded(
    withExits({
      version,
      nodes,
      system,
      public: recorded('cluster')['public'] ?? '',
      slices,
      manual: '{}',
      deployments: '{}',
      daemonsets: '{}',
      pods: '{"items":[]}',
      tokens: '',
      members,
      health,
      status,
      ...more,
    }),
  );
}

export type Answers = Readonly<Record<string, Fake | (() => string)>>;

export function world(answers: Answers): {
  readonly host: (address: string) => Host;
  readonly trips: Record<string, number>;
} {
  const trips: Record<string, number> = {};
  const isTrue = (server: string): boolean => {
    const fake = answers[new URL(server).hostname];
    return typeof fake === 'object' && fake.isControlPlane && fake.isFalse !== true;
  };
  const host = (address: string): Host => {
    const fake = answers[address];
    const read = (script: string, { id }: Topic): string => {
      trips[address] = (trips[address] ?? 0) + 1;
      if (fake === undefined) throw new AppError('host-unreachable', `${address} did not answer in time`);
      if (typeof fake === 'function') return fake();
      if (id === 'address-search') return 'end\n';
      if (id === 'audit-discovery') return discovered(fake);
      if (id === 'audit-cluster') return clusterAnswer();
      if (id === 'confirmed-servers')
        return [...script.matchAll(/echo (https:\S+)/g)]
          .flatMap(([, server = '']) => (isTrue(server) ? [`${server}\n`] : []))
          .join('');
      return inspected(fake);
    };
    return { ...readingHost(address, read), target: { name: address, address, user: 'root' } };
  };
  return { host, trips };
}

export const controlPlane = (index: number): Fake => ({
  hostname: `cp-${index}`,
  address: `10.88.210.1${index}`,
  isControlPlane: true,
});
export const worker: Fake = {
  hostname: 'w-1',
  address: '10.88.210.21',
  isControlPlane: false,
  server: 'https://10.88.210.12:6443',
};
export const ALL: Answers = {
  '10.88.210.11': controlPlane(1),
  '10.88.210.12': controlPlane(2),
  '10.88.210.13': controlPlane(3),
  '10.88.210.21': worker,
};
