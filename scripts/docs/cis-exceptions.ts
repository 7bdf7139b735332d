import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { markdownTable } from './markdown-table.ts';

const RESULT = join(import.meta.dirname, '../../bench/results/kube-bench.json');
const HEADING = '### Result of kube-bench';

const CIPHERS = 'The defaults of Go apply, which follow each release. A list in the file would go out of date.';
const IN_POD = "The file exists only in kube-proxy's pod, and holds no credentials.";
const OWN_LIMIT = 'The right value depends on your workloads.';

/** The subject and the reason of each check that a new cluster does not pass. A long test compares the list. */
export const EXCEPTIONS: Readonly<Record<string, readonly [subject: string, reason: string]>> = {
  '1.1.9': ['modes of CNI files', 'The plugin `host-local` creates its empty lock file with mode 750.'],
  '1.1.12': [
    "owner of etcd's data",
    'kubeadm runs etcd as root. A user `etcd` would be one more account that can read the cluster.',
  ],
  '1.2.1': [
    '`--anonymous-auth`',
    'kubeadm, the kubelet and the API proxy check health without credentials. [Open ports](#open-ports) lists what else such a client can read.',
  ],
  '1.2.3': ['DenyServiceExternalIPs', 'Clusters without a load balancer use `externalIPs` for their ingress.'],
  '1.2.9': ['EventRateLimit', `The plugin is alpha, and needs limits. ${OWN_LIMIT}`],
  '1.2.11': ['AlwaysPullImages', 'Nodes without a registry could start no pod.'],
  '1.2.28': [
    'encryption provider',
    "The provider is secretbox, which the benchmark accepts. kube-bench cannot read kubewright's JSON.",
  ],
  '1.2.29': ['ciphers of the API server', CIPHERS],
  '1.3.1': ['`--terminated-pod-gc-threshold`', `The default of Kubernetes applies, 12,500 pods. ${OWN_LIMIT}`],
  '4.1.3': ["mode of kube-proxy's kubeconfig", IN_POD],
  '4.1.4': ["owner of kube-proxy's kubeconfig", IN_POD],
  '4.2.7': ['`--hostname-override`', 'A node has its name from the cluster file, and its certificates have that name.'],
  '4.2.9': [
    "files of the kubelet's certificate",
    "The kubelet gets its certificate from the cluster's CA, and renews it. Fixed files would prevent that.",
  ],
  '4.2.12': ['ciphers of the kubelet', CIPHERS],
  '4.2.13': ['`podPidsLimit`', OWN_LIMIT],
  '5.1.1': ['bindings of `cluster-admin`', 'kubeadm binds it to the group of `admin.conf`.'],
  '5.1.3': ['wildcards in roles', 'The built-in roles of Kubernetes have them.'],
  '5.1.5': ['tokens of `default` accounts', 'Kubernetes creates these accounts. They have no roles.'],
  '5.1.6': ['tokens in pods', 'The system pods that have a token use the API.'],
  '5.2.2': ['privileged pods', "kubeadm's kube-proxy is privileged."],
  '5.2.5': ["pods in the node's network", 'The control plane, kube-proxy, flannel and the policy controller need it.'],
};

const resultSchema = z.object({
  measuredAt: z.string(),
  version: z.string(),
  benchmark: z.string(),
  passed: z.array(z.string()),
  exceptions: z.record(z.string(), z.string()),
  unjudged: z.array(z.string()),
});

/** `docs/security.md`, with the last recorded run of kube-bench in its section. */
export function withKubeBench(page: string): string {
  const { measuredAt, version, benchmark, passed, exceptions, unjudged } = resultSchema.parse(
    JSON.parse(readFileSync(RESULT, 'utf8')),
  );
  const rows = Object.entries(exceptions).map(([id, status]) => {
    const explained = EXCEPTIONS[id];
    if (explained === undefined) throw new Error(`the check ${id} of kube-bench has no reason`);
    return [id, status, ...explained];
  });
  const section = [
    HEADING,
    `kube-bench ${version} with \`${benchmark}\` ran on the control plane and the worker of a new lab cluster with default settings, on ${measuredAt.slice(0, 10)}. ` +
      `${passed.length} checks passed, and these ${rows.length} did not. ` +
      '`make soak TOPIC=audit/kube-bench` repeats the run, and `make generate` writes this section.',
    `<!-- prettier-ignore -->\n${markdownTable(['check', 'result', 'subject', 'reason for the exception'], rows)}`,
    `kube-bench leaves ${unjudged.length} more checks to you, mostly about your users and workloads: ${unjudged.join(', ')}.`,
  ];
  return page.replace(new RegExp(`^${HEADING}\\n[^]*?(?=^## )`, 'm'), () => `${section.join('\n\n')}\n\n`);
}
