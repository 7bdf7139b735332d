import { posix } from 'node:path';
import { settingOf } from '../../../facts/machine/components.ts';
import type { ComponentName } from '../../../facts/machine/programs.ts';
import { complainOf, type Complaint } from '../../../rules/rule.ts';
import { defineAuditRule, type AuditView } from './audit-view.ts';
import { certificateOf } from './evidence/certificates-in-use.ts';
import { usedKubeconfigs } from './evidence/kubeconfigs-of-machines.ts';
import { componentOn, seenMachines, type Machine } from './evidence/machine.ts';

/** Certificates, each with the file on the same machine that contains the CA by which clients verify them. */
const PAIRS: readonly (readonly [
  component: ComponentName,
  certificate: string,
  authorityComponent: ComponentName,
  authority: string,
])[] = [
  ['kube-apiserver', 'tls-cert-file', 'kube-controller-manager', 'root-ca-file'],
  ['kube-apiserver', 'kubelet-client-certificate', 'kube-apiserver', 'client-ca-file'],
  ['kube-apiserver', 'etcd-certfile', 'kube-apiserver', 'etcd-cafile'],
  ['kube-apiserver', 'proxy-client-cert-file', 'kube-apiserver', 'requestheader-client-ca-file'],
  ['etcd', 'cert-file', 'etcd', 'trusted-ca-file'],
  ['etcd', 'peer-cert-file', 'etcd', 'peer-trusted-ca-file'],
];

export const certificateForeignAuthority = defineAuditRule({
  code: 'certificate-foreign-authority',
  severity: 'error',
  title: 'a certificate is signed by the wrong CA',
  why: 'clients reject the connection',
  fix: 'reissue the certificate with kubeadm init phase certs or kubeconfig, signed by the CA that all machines have',
  judge: (view) =>
    seenMachines(view).flatMap((machine) =>
      complainOf([...ofFlags(machine), ...ofKubeconfigs(machine)], { node: machine.name }),
    ),
});

function ofFlags(machine: Machine): readonly string[] {
  return PAIRS.flatMap(([component, flag, authorityComponent, authorityFlag]) => {
    const used = certificateOf(machine, component, flag);
    const authority = certificateOf(machine, authorityComponent, authorityFlag);
    if (
      used === undefined ||
      authority === undefined ||
      used.certificate.signedBy.includes(authority.certificate.fingerprint)
    )
      return [];
    return [`${used.path} (issuer ${used.certificate.issuer}) is not signed by ${authority.path}`];
  });
}

/** Compares client certificates in kubeconfigs with the CA that the API server on the same machine trusts. */
function ofKubeconfigs(machine: Machine): readonly string[] {
  const authority = certificateOf(machine, 'kube-apiserver', 'client-ca-file');
  if (authority === undefined) return [];
  return usedKubeconfigs({ machines: [machine] }).flatMap(({ path, use, view: { clientCertificate } }) =>
    // Kubeconfigs that people keep there may belong to another cluster.
    use === 'people' ||
    clientCertificate === undefined ||
    clientCertificate.signedBy.includes(authority.certificate.fingerprint)
      ? []
      : [`the client certificate of ${path} (issuer ${clientCertificate.issuer}) is not signed by ${authority.path}`],
  );
}

interface SeenAuthority {
  readonly machine: string;
  readonly path: string;
  readonly fingerprint: string;
}

const OF_CLUSTER: readonly (readonly [ComponentName, string])[] = [
  ['kube-apiserver', 'client-ca-file'],
  ['kube-controller-manager', 'root-ca-file'],
  ['kube-controller-manager', 'cluster-signing-cert-file'],
];
const OF_ETCD: readonly (readonly [ComponentName, string])[] = [
  ['kube-apiserver', 'etcd-cafile'],
  ['etcd', 'trusted-ca-file'],
];
const OF_FRONT_PROXY: readonly (readonly [ComponentName, string])[] = [
  ['kube-apiserver', 'requestheader-client-ca-file'],
];

export const authorityDiffers = defineAuditRule({
  code: 'authority-differs',
  severity: 'error',
  title: 'machines of the cluster trust different CAs',
  why: 'machines reject certificates from a CA that they do not trust. Nodes, etcd members and control planes fail one after another as their certificates are renewed',
  fix: 'find out which CA is right: openssl x509 -in FILE -noout -fingerprint -sha256. Put it on every machine, and reissue all certificates that the other CA signed',
  judge: (view) => [
    ...judgeAgreement('the CA of the cluster', [...seenBy(view, OF_CLUSTER), ...ofKubelets(view)]),
    ...judgeAgreement('the CA of etcd', seenBy(view, OF_ETCD)),
    ...judgeAgreement('the CA of the front proxy', seenBy(view, OF_FRONT_PROXY)),
  ],
});

function judgeAgreement(words: string, seen: readonly SeenAuthority[]): readonly Complaint[] {
  const fingerprints = [...new Set(seen.map(({ fingerprint }) => fingerprint))];
  if (fingerprints.length < 2) return [];
  return [
    {
      evidence: fingerprints.map(
        (fingerprint) =>
          `${words} is sha256:${fingerprint.slice(0, 16)} in ${seen
            .filter((each) => each.fingerprint === fingerprint)
            .map(({ machine, path }) => `${machine}: ${path}`)
            .join(', ')}`,
      ),
    },
  ];
}

/** If a file has several CAs, as during a renewal, only the first one counts. */
function seenBy(view: AuditView, flags: readonly (readonly [ComponentName, string])[]): readonly SeenAuthority[] {
  return seenMachines(view).flatMap((machine) =>
    flags.flatMap(([component, flag]) => {
      const used = certificateOf(machine, component, flag);
      return used === undefined
        ? []
        : [{ machine: machine.name, path: used.path, fingerprint: used.certificate.fingerprint }];
    }),
  );
}

function ofKubelets(view: AuditView): readonly SeenAuthority[] {
  const configured = seenMachines(view).flatMap((machine) => clientAuthority(machine));
  const kubeconfigs = usedKubeconfigs(view).flatMap(({ machine, path, use, view: { authorities } }) => {
    const [fingerprint, ...others] = authorities;
    return use === 'people' || fingerprint === undefined || others.length > 0
      ? []
      : [{ machine: machine.name, path, fingerprint }];
  });
  return [...configured, ...kubeconfigs];
}

function clientAuthority({ name, facts }: Machine): readonly SeenAuthority[] {
  const path =
    facts?.kubeletConfig.state === 'known'
      ? facts.kubeletConfig.value.fields['authentication.x509.clientCAFile']?.text
      : undefined;
  const certificate = path === undefined ? undefined : facts?.certificates[path];
  return path === undefined || certificate === undefined
    ? []
    : [{ machine: name, path, fingerprint: certificate.fingerprint }];
}

const KEYS = [
  ['kube-apiserver', 'service-account-signing-key-file'],
  ['kube-controller-manager', 'service-account-private-key-file'],
] as const;

export const serviceAccountKeyDiffers = defineAuditRule({
  code: 'service-account-key-differs',
  severity: 'error',
  title: 'control planes sign the tokens of pods with different keys',
  why: 'an API server rejects tokens that another one issued, so pods lose the API at random',
  fix: 'if kubewright rotate sa-key was interrupted, run it again. Otherwise put the same sa.key and sa.pub on every control plane, and restart API servers and controller managers one after another',
  judge: (view) => {
    const keys = view.controlPlanes.flatMap((machine) => keysOf(machine));
    return complainOf(
      new Set(keys.map(({ digest }) => digest)).size < 2
        ? []
        : keys.map(
            ({ machine, words, digest }) => `${machine}: ${words} belongs to public key sha256:${digest.slice(0, 16)}`,
          ),
    );
  },
});

function keysOf(
  machine: Machine,
): readonly { readonly machine: string; readonly words: string; readonly digest: string }[] {
  return KEYS.flatMap(([component, flag]) => {
    const path = settingOf(componentOn(machine, component), flag)?.value;
    const fact = path === undefined ? undefined : machine.facts?.publicKeys[path];
    return path === undefined || fact?.state !== 'known'
      ? []
      : [{ machine: machine.name, words: `${component} --${flag}=${path}`, digest: fact.value }];
  });
}

/** CAs with the flag that names their certificate. kubeadm names the key ca.key, Kubespray ca-key.pem. */
const AUTHORITIES: readonly (readonly [words: string, component: ComponentName, flag: string])[] = [
  ['the CA of etcd', 'etcd', 'trusted-ca-file'],
  ['the CA of the cluster', 'kube-controller-manager', 'cluster-signing-cert-file'],
];

/** If that node is lost, nobody can replace it. */
export const caKeyOnOneNode = defineAuditRule({
  code: 'ca-key-on-one-node',
  severity: 'warning',
  title: 'a CA key exists on only one control plane',
  why: 'only that machine can sign certificates. Without it, you cannot add a control plane or renew certificates, unless you replace the CA everywhere',
  fix: 'copy the key of the CA to the other control planes, or keep it outside the cluster in a safe place',
  judge: (view) => AUTHORITIES.flatMap(([words, component, flag]) => judgeCaKey(view, words, component, flag)),
});

function judgeCaKey(
  view: AuditView,
  words: string,
  component: ComponentName,
  flag: string,
): ReturnType<typeof complainOf> {
  const all = view.controlPlanes.flatMap((machine) => keyOf(machine, component, flag) ?? []);
  const having = all.filter(({ key }) => key !== undefined);
  const [only, ...others] = having;
  if (only?.key === undefined || others.length > 0 || all.length < 2) return [];
  const lacking = all.filter(({ key }) => key === undefined).map(({ node }) => node);
  return complainOf([
    `${only.node} has the key of ${words}, ${only.key}; ${lacking.join(', ')} ${lacking.length === 1 ? 'has' : 'have'} only its certificate`,
  ]);
}

function keyOf(
  machine: Machine,
  component: ComponentName,
  flag: string,
): { readonly node: string; readonly key: string | undefined } | undefined {
  const path = settingOf(componentOn(machine, component), flag)?.value;
  const directory = path === undefined ? undefined : posix.dirname(path);
  const names = directory === undefined ? undefined : machine.facts?.directories[directory];
  if (path === undefined || directory === undefined || names === undefined) return undefined;
  const stem = posix.basename(path).replace(/\.(?:crt|pem|cert)$/, '');
  const key = [`${stem}.key`, `${stem}-key.pem`].find((name) => names.includes(name));
  return { node: machine.name, key: key === undefined ? undefined : `${directory}/${key}` };
}
