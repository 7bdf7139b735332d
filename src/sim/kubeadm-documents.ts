import { parse } from 'yaml';

interface Arg {
  readonly name: string;
  readonly value: string;
}

/** The parts of kubeadm's configuration that the simulated kubeadm uses. */
export interface KubeadmDocuments {
  readonly own: {
    readonly name: string;
    /** Address of the API server on the same machine. Undefined if a worker joins. */
    readonly advertiseAddress: string | undefined;
    readonly kubeletArgs: readonly Arg[];
    /** The bootstrap token that init stores or that join uses. */
    readonly token: string;
    readonly pins: readonly string[];
    /** Checks whose errors kubeadm ignores. */
    readonly ignored?: readonly string[];
    /** The directory of patches. */
    readonly patches?: string | undefined;
    /** The image in a patch of `MEMBER_PATCHES`. */
    readonly etcdImage?: string | undefined;
    readonly endpoint: string;
    /** A kubeconfig that replaces `endpoint` and `pins`. */
    readonly discoveryFile?: string | undefined;
  };
  /** Texts of the documents that the cluster stores, by kind. */
  readonly shared: Readonly<Record<string, string>>;
}

interface OwnDocument {
  readonly kind: string;
  readonly localAPIEndpoint?: { readonly advertiseAddress: string };
  readonly controlPlane?: { readonly localAPIEndpoint: { readonly advertiseAddress: string } };
  readonly nodeRegistration: {
    readonly name: string;
    readonly kubeletExtraArgs?: readonly Arg[];
    readonly ignorePreflightErrors?: readonly string[];
  };
  readonly patches?: { readonly directory: string };
  readonly bootstrapTokens?: readonly { readonly token: string }[];
  readonly discovery?: {
    readonly file?: { readonly kubeConfigPath: string };
    readonly tlsBootstrapToken?: string;
    readonly bootstrapToken?: {
      readonly token: string;
      readonly caCertHashes: readonly string[];
      readonly apiServerEndpoint: string;
    };
  };
}

interface Volume {
  readonly name: string;
  readonly hostPath: string;
  readonly mountPath: string;
  readonly pathType: string;
  readonly readOnly?: boolean;
}

/** The parts of `ClusterConfiguration` that affect manifests and certificates. */
export interface ClusterDocument {
  readonly kubernetesVersion?: string;
  readonly clusterName?: string;
  readonly dns?: { readonly disabled?: boolean };
  readonly networking?: { readonly podSubnet?: string; readonly serviceSubnet?: string; readonly dnsDomain?: string };
  readonly controlPlaneEndpoint: string;
  readonly proxy?: { readonly disabled?: boolean };
  readonly apiServer?: {
    readonly certSANs?: readonly string[];
    readonly extraArgs?: readonly Arg[];
    readonly extraVolumes?: readonly Volume[];
  };
  readonly controllerManager?: { readonly extraArgs?: readonly Arg[] };
  readonly scheduler?: { readonly extraArgs?: readonly Arg[]; readonly extraVolumes?: readonly Volume[] };
  readonly etcd?: { readonly local?: { readonly extraArgs?: readonly Arg[]; readonly imageTag?: string } };
}

const parsed = new Map<string, unknown>();

/** Parses a text only once, because a sweep reads the same texts many times. */
export function parseYamlOnce<T>(text: string): T {
  if (!parsed.has(text)) parsed.set(text, parse(text));
  return parsed.get(text) as T;
}

export function readKubeadmDocuments(text: string, etcdImage?: string): KubeadmDocuments {
  const documents = text.split('---\n').map((each) => ({ text: each, value: parseYamlOnce<OwnDocument>(each) }));
  const isOwn = ({ value }: { readonly value: OwnDocument }): boolean =>
    value.kind === 'InitConfiguration' || value.kind === 'JoinConfiguration';
  const own = documents.find(isOwn)?.value;
  if (own === undefined) throw new Error('the configuration is of no node');
  return {
    own: { ...ownOf(own), patches: own.patches?.directory, etcdImage },
    shared: Object.fromEntries(
      documents.filter((document) => !isOwn(document)).map(({ text: each, value }) => [value.kind, each]),
    ),
  };
}

function ownOf({
  nodeRegistration,
  localAPIEndpoint,
  controlPlane,
  bootstrapTokens,
  discovery,
}: OwnDocument): KubeadmDocuments['own'] {
  const join = discovery?.bootstrapToken;
  return {
    name: nodeRegistration.name,
    advertiseAddress: (localAPIEndpoint ?? controlPlane?.localAPIEndpoint)?.advertiseAddress,
    kubeletArgs: nodeRegistration.kubeletExtraArgs ?? [],
    token: (join ?? bootstrapTokens?.[0])?.token ?? '',
    pins: join?.caCertHashes ?? [],
    ignored: nodeRegistration.ignorePreflightErrors ?? [],
    endpoint: join?.apiServerEndpoint ?? '',
    ...byFile(discovery),
  };
}

function byFile({ file, tlsBootstrapToken = '' }: OwnDocument['discovery'] = {}): object {
  return file === undefined ? {} : { discoveryFile: file.kubeConfigPath, token: tlsBootstrapToken };
}
