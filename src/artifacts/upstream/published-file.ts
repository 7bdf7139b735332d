import { publishedDigest, type PublishedName } from '../../catalogue/published-digests.ts';
import type { Component, Release } from '../../catalogue/release.ts';
import type { Architecture } from '../../catalogue/architectures.ts';
import type { Platform } from '../architecture.ts';
import { etcdPrograms, type BinaryName } from '../artifact.ts';
import type { Signer } from './signature.ts';
import { publicSites, HELM_HOST, type UpstreamSites } from './sites.ts';

/** A file of a release, with its publisher's data for verifying it. */
export interface PublishedFile {
  readonly url: string;
  readonly version: string;
  /** The digest in the catalogue. Undefined for versions that are newer than the catalogue's list. */
  readonly sha256: string | undefined;
  /** URL of a list of digests, or of the bare digest of this file. */
  readonly sumsUrl: string;
  /**
   * The signer of the file. `.sig` and `.cert` are next to it (kubernetes.io, "Verify Signed Kubernetes Artifacts").
   */
  readonly signedBy?: Signer;
  /** For a compressed archive, the path of each program in it. For a program, one entry without a path. */
  readonly programs: Readonly<Partial<Record<BinaryName, string>>>;
  readonly isArchive: boolean;
}

const KUBERNETES_SIGNER: Signer = {
  identity: 'krel-staging@k8s-releng-prod.iam.gserviceaccount.com',
  issuer: 'https://accounts.google.com',
};
const CNI_PROGRAMS = ['bridge', 'loopback', 'host-local', 'portmap', 'bandwidth', 'firewall', 'tuning'] as const;

/**
 * The files that machines of a cluster get, as upstream publishes them for Linux,
 * in the order in which a host needs them.
 */
export function publishedFiles(
  { versions, hasDynamicContainerd }: Release,
  architecture: Architecture,
  sites: UpstreamSites,
): readonly PublishedFile[] {
  const of = (project: string, version: string, file: string): string =>
    `${sites.github}/${project}/releases/download/v${version}/${file}`;
  const known = (
    name: PublishedName & Component,
    published: PublishedName = name,
  ): Pick<PublishedFile, 'version' | 'sha256'> => ({
    version: versions[name],
    sha256: publishedDigest(published, versions[name], architecture),
  });
  const build = hasDynamicContainerd === true ? 'containerd' : 'containerd-static';
  const containerd = of(
    'containerd/containerd',
    versions.containerd,
    `${build}-${versions.containerd}-linux-${architecture}.tar.gz`,
  );
  const runc = of('opencontainers/runc', versions.runc, `runc.${architecture}`);
  const crictl = of(
    'kubernetes-sigs/cri-tools',
    versions.crictl,
    `crictl-v${versions.crictl}-linux-${architecture}.tar.gz`,
  );
  const cniFile = `cni-plugins-linux-${architecture}-v${versions['cni-plugins']}.tgz`;
  const cni = of('containernetworking/plugins', versions['cni-plugins'], cniFile);
  const age = of('FiloSottile/age', versions.age, `age-v${versions.age}-linux-${architecture}.tar.gz`);
  const inBin = ['containerd', 'containerd-shim-runc-v2', 'ctr'] as const;
  const archive = { isArchive: true } as const;
  return [
    ...publishedKubernetes(versions.kubernetes, architecture, sites),
    {
      ...archive,
      ...known('containerd', build),
      url: containerd,
      sumsUrl: `${containerd}.sha256sum`,
      programs: Object.fromEntries(inBin.map((name) => [name, `bin/${name}`])),
    },
    {
      ...known('runc'),
      url: runc,
      sumsUrl: of('opencontainers/runc', versions.runc, 'runc.sha256sum'),
      programs: { runc: '' },
      isArchive: false,
    },
    { ...archive, ...known('crictl'), url: crictl, sumsUrl: `${crictl}.sha256`, programs: { crictl: 'crictl' } },
    {
      ...archive,
      ...known('cni-plugins'),
      url: cni,
      sumsUrl: `${cni}.sha256`,
      programs: Object.fromEntries(CNI_PROGRAMS.map((name) => [`cni-${name}`, name])),
    },
    publishedEtcd(versions.etcd, { os: 'linux', architecture }, sites),
    // Its publisher has no list of digests. The catalogue always knows this version.
    { ...archive, ...known('age'), url: age, sumsUrl: `${age}.sha256`, programs: { age: 'age/age' } },
  ];
}

/** Helm, for nodes and workstations. The catalogue has the digests for Linux only. */
export function publishedHelm(version: string, { os, architecture }: Platform): PublishedFile {
  const url = `https://${HELM_HOST}/helm-v${version}-${os}-${architecture}.tar.gz`;
  const sha256 = os === 'linux' ? publishedDigest('helm', version, architecture) : undefined;
  return {
    url,
    version,
    sha256,
    sumsUrl: `${url}.sha256sum`,
    programs: { helm: `${os}-${architecture}/helm` },
    isArchive: true,
  };
}

/** kubectl for a workstation that is not Linux. It builds kustomizations there. */
export function publishedKubectl(version: string, { os, architecture }: Platform): PublishedFile {
  const url = `${publicSites.kubernetes}/release/v${version}/bin/${os}/${architecture}/kubectl`;
  return {
    url,
    version,
    sha256: undefined,
    sumsUrl: `${url}.sha256`,
    signedBy: KUBERNETES_SIGNER,
    programs: { kubectl: '' },
    isArchive: false,
  };
}

/** etcd, for nodes and workstations. The catalogue has the digests for Linux only. */
export function publishedEtcd(version: string, { os, architecture }: Platform, sites: UpstreamSites): PublishedFile {
  const [folder, name] = [
    `${sites.github}/etcd-io/etcd/releases/download/v${version}`,
    `etcd-v${version}-${os}-${architecture}`,
  ];
  return {
    url: `${folder}/${name}.${os === 'linux' ? 'tar.gz' : 'zip'}`,
    version,
    sha256: os === 'linux' ? publishedDigest('etcd', version, architecture) : undefined,
    sumsUrl: `${folder}/SHA256SUMS`,
    programs: Object.fromEntries(etcdPrograms.map((program) => [program, `${name}/${program}`])),
    isArchive: true,
  };
}

/** The source code of Kubernetes. Its signature would not show the version, so the publisher's digest proves it. */
export function publishedSource(version: string): PublishedFile {
  const url = `${publicSites.kubernetes}/release/v${version}/kubernetes-src.tar.gz`;
  return { url, version, sha256: undefined, sumsUrl: `${url}.sha256`, programs: {}, isArchive: true };
}

const DIGEST = /^[0-9a-f]{64}$/;

/**
 * The digest of a file in the output of `sha256sum` (`DIGEST  NAME`, `DIGEST *NAME`, `DIGEST  ./NAME`,
 * `SHA256 (NAME) = DIGEST`), or a bare digest. Undefined if there is none.
 */
export function digestIn(sums: string, fileName: string): string | undefined {
  const untagged = sums.replaceAll(/^SHA256 \((\S+)\) = (\S+)/gm, '$2  $1');
  const lines = untagged.split('\n').flatMap((line) => (line.trim() === '' ? [] : [line.trim().split(/\s+/)]));
  const [only] = lines;
  const isAlone = lines.length === 1 && only?.length === 1;
  const found = isAlone ? only : lines.find(([, name = '']) => name.replace(/^\*?(\.\/)?/, '') === fileName);
  const digest = found?.[0]?.toLowerCase() ?? '';
  return DIGEST.test(digest) ? digest : undefined;
}

function publishedKubernetes(
  version: string,
  architecture: Architecture,
  sites: UpstreamSites,
): readonly PublishedFile[] {
  return (['kubeadm', 'kubelet', 'kubectl'] as const).map((name): PublishedFile => {
    const url = `${sites.kubernetes}/release/v${version}/bin/linux/${architecture}/${name}`;
    const sha256 = publishedDigest(name, version, architecture);
    return {
      url,
      version,
      sha256,
      sumsUrl: `${url}.sha256`,
      signedBy: KUBERNETES_SIGNER,
      programs: { [name]: '' },
      isArchive: false,
    };
  });
}
