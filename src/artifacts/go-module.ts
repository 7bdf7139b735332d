import { firstComponents } from '../catalogue/components.ts';
import { FIRST_POLICY } from '../catalogue/policy-controller.ts';
import type { Release } from '../catalogue/release.ts';
import type { BinaryName } from './artifact.ts';
import { readAsset } from './read-asset.ts';

export interface ModuleVersion {
  readonly path: string;
  /** With the leading `v`. */
  readonly version: string;
}

/**
 * How to build the programs of one component from Go modules. A wrapper module requires these modules.
 * All of these fields are part of the cache id.
 */
export interface GoModule {
  /**
   * The first module defines the wrapper's language version.
   * So the programs behave as if they were built in their own module.
   */
  readonly requires: readonly [ModuleVersion, ...ModuleVersion[]];
  /** Version of the modules that the first module replaces with folders of its own repository (Kubernetes' staging). */
  readonly stagingVersion?: string;
  readonly replaces?: Readonly<Record<string, ModuleVersion>>;
  /** Import path of each program's main package. */
  readonly packages: Readonly<Partial<Record<BinaryName, string>>>;
  /** Text of kubewright's own program that uses the modules. In `packages`, its path is `./program`. */
  readonly ownProgram?: string;
  /** Uses C libraries, linked statically. */
  readonly cgo?: boolean;
  readonly tags?: readonly string[];
  /** Variables that the linker sets, so that a program reports its real version. */
  readonly stamps?: Readonly<Record<string, string>>;
}

const CNI_PLUGINS = 'github.com/containernetworking/plugins';
const CNI_VERSION_VARIABLE = `${CNI_PLUGINS}/pkg/utils/buildversion.BuildVersion`;
const CONTAINERD = 'github.com/containerd/containerd/v2';
const TENCENT = 'github.com/tencentcloud/tencentcloud-sdk-go/tencentcloud';

function one(path: string, version: string): readonly [ModuleVersion] {
  return [{ path, version: `v${version}` }];
}

/** The seven programs of Kubernetes, and agnhost and the entry point of their images from the same tag. */
export function kubernetesModule({ kubernetes, versions }: Release): GoModule {
  const [major = '', minor = ''] = kubernetes.split('.');
  const commands = [
    'kubeadm',
    'kubelet',
    'kubectl',
    'kube-apiserver',
    'kube-controller-manager',
    'kube-scheduler',
    'kube-proxy',
  ] as const;
  const packages = Object.fromEntries(commands.map((name) => [name, `k8s.io/kubernetes/cmd/${name}`]));
  return {
    requires: one('k8s.io/kubernetes', kubernetes),
    stagingVersion: kubernetes.replace(/^\d+/, 'v0'),
    packages: {
      ...packages,
      agnhost: 'k8s.io/kubernetes/test/images/agnhost',
      'kube-log-runner': 'k8s.io/component-base/logs/kube-log-runner',
    },
    stamps: {
      ...versionStamps('k8s.io/component-base/version', { major, minor, kubernetes }),
      ...versionStamps('k8s.io/client-go/pkg/version', { major, minor, kubernetes }),
      'main.Version': versions.agnhost,
    },
  };
}

function versionStamps(
  path: string,
  { major, minor, kubernetes }: { readonly major: string; readonly minor: string; readonly kubernetes: string },
): Readonly<Record<string, string>> {
  return {
    [`${path}.gitVersion`]: `v${kubernetes}`,
    [`${path}.gitMajor`]: major,
    [`${path}.gitMinor`]: minor,
    // A module has no commit. Without this, the programs would show the placeholder of `git archive`.
    [`${path}.gitCommit`]: 'unknown',
    // The source is exactly the one that the checksum database has for the tag.
    [`${path}.gitTreeState`]: 'clean',
  };
}

export function containerdModule({ versions }: Release): GoModule {
  const commands = ['containerd', 'containerd-shim-runc-v2', 'ctr'] as const;
  return {
    requires: one(CONTAINERD, versions.containerd),
    packages: Object.fromEntries(commands.map((name) => [name, `${CONTAINERD}/cmd/${name}`])),
    stamps: { [`${CONTAINERD}/version.Version`]: `v${versions.containerd}` },
  };
}

/** Includes seccomp. Without it, every pod sandbox fails. */
export function runcModule({ versions }: Release): GoModule {
  const path = 'github.com/opencontainers/runc';
  return {
    requires: one(path, versions.runc),
    packages: { runc: path },
    cgo: true,
    tags: ['seccomp', 'netgo', 'osusergo'],
  };
}

export function crictlModule({ versions }: Release): GoModule {
  const path = 'sigs.k8s.io/cri-tools';
  return {
    requires: one(path, versions.crictl),
    packages: { crictl: `${path}/cmd/crictl` },
    stamps: { [`${path}/pkg/version.Version`]: `v${versions.crictl}` },
  };
}

export function ageModule({ versions }: Release): GoModule {
  const path = 'filippo.io/age';
  return {
    requires: one(path, versions.age),
    packages: { age: `${path}/cmd/age` },
    stamps: { 'main.Version': `v${versions.age}` },
  };
}

export function cniPluginsModule({ versions }: Release): GoModule {
  const version = versions['cni-plugins'];
  return {
    requires: one(CNI_PLUGINS, version),
    packages: {
      'cni-bridge': `${CNI_PLUGINS}/plugins/main/bridge`,
      'cni-loopback': `${CNI_PLUGINS}/plugins/main/loopback`,
      'cni-host-local': `${CNI_PLUGINS}/plugins/ipam/host-local`,
      'cni-portmap': `${CNI_PLUGINS}/plugins/meta/portmap`,
      'cni-bandwidth': `${CNI_PLUGINS}/plugins/meta/bandwidth`,
      'cni-firewall': `${CNI_PLUGINS}/plugins/meta/firewall`,
      'cni-tuning': `${CNI_PLUGINS}/plugins/meta/tuning`,
      'cni-dhcp': `${CNI_PLUGINS}/plugins/ipam/dhcp`,
      'cni-dummy': `${CNI_PLUGINS}/plugins/main/dummy`,
      'cni-host-device': `${CNI_PLUGINS}/plugins/main/host-device`,
      'cni-ipvlan': `${CNI_PLUGINS}/plugins/main/ipvlan`,
      'cni-macvlan': `${CNI_PLUGINS}/plugins/main/macvlan`,
      'cni-ptp': `${CNI_PLUGINS}/plugins/main/ptp`,
      'cni-sbr': `${CNI_PLUGINS}/plugins/meta/sbr`,
      'cni-static': `${CNI_PLUGINS}/plugins/ipam/static`,
      'cni-tap': `${CNI_PLUGINS}/plugins/main/tap`,
      'cni-vlan': `${CNI_PLUGINS}/plugins/main/vlan`,
      'cni-vrf': `${CNI_PLUGINS}/plugins/meta/vrf`,
    },
    stamps: { [CNI_VERSION_VARIABLE]: `v${version}` },
  };
}

export function etcdModule({ versions }: Release): GoModule {
  const packages = {
    etcd: 'go.etcd.io/etcd/server/v3',
    etcdctl: 'go.etcd.io/etcd/etcdctl/v3',
    etcdutl: 'go.etcd.io/etcd/etcdutl/v3',
  } as const;
  const version = `v${versions.etcd}`;
  return {
    requires: [
      { path: packages.etcd, version },
      { path: packages.etcdctl, version },
      { path: packages.etcdutl, version },
    ],
    packages,
  };
}

export function etcdBridgeModule({ versions }: Release): GoModule {
  const path = 'go.etcd.io/etcd/server/v3';
  return { requires: one(path, versions['etcd-bridge']), packages: { 'etcd-bridge': path } };
}

export function etcdPatchModule(release: Release): GoModule {
  const { requires, packages } = etcdModule({
    ...release,
    versions: { ...release.versions, etcd: release.versions['etcd-patch'] },
  });
  return {
    requires,
    packages: Object.fromEntries(Object.entries(packages).map(([name, path]) => [`${name}-patch`, path])),
  };
}

export function corednsModule({ versions }: Release): GoModule {
  const path = 'github.com/coredns/coredns';
  return { requires: one(path, versions.coredns), packages: { coredns: path } };
}

export function metricsServerModule({ versions }: Release): GoModule {
  const path = 'sigs.k8s.io/metrics-server';
  const version = `v${versions['metrics-server']}`;
  return {
    requires: one(path, versions['metrics-server']),
    packages: { 'metrics-server': `${path}/cmd/metrics-server` },
    stamps: { 'k8s.io/client-go/pkg/version.gitVersion': version, 'k8s.io/component-base/version.gitVersion': version },
  };
}

/**
 * Replaces the versions of a cloud's SDK that flannel pins, because they are not available. The backend vxlan does not
 * use that SDK. The first release has the same `vpc` by itself.
 */
export function flannelModule({ versions }: Release): GoModule {
  const path = 'github.com/flannel-io/flannel';
  const sdk = (name: string, version: string) => ({ [`${TENCENT}/${name}`]: { path: `${TENCENT}/${name}`, version } });
  return {
    requires: one(path, versions.flannel),
    replaces: {
      ...sdk('common', 'v1.3.90'),
      ...(versions.flannel !== firstComponents.flannel && sdk('vpc', 'v1.3.75')),
    },
    packages: { flanneld: path },
    cgo: true,
    tags: ['netgo', 'osusergo'],
    stamps: { [`${path}/pkg/version.Version`]: `v${versions.flannel}` },
  };
}

export function flannelCniModule({ versions }: Release): GoModule {
  const version = versions['flannel-cni-plugin'];
  return {
    requires: one(CNI_PLUGINS, version),
    packages: { 'cni-flannel': `${CNI_PLUGINS}/plugins/meta/flannel` },
    stamps: { [CNI_VERSION_VARIABLE]: `v${version}` },
  };
}

const JSON_REFERENCE = 'github.com/go-openapi/jsonreference';

/**
 * Only the network policy controller, started by kubewright's own program. It uses the libraries of Kubernetes 1.36.3
 * instead of those that it requires. For 2.1.0, Go has already compiled them for Kubernetes. For a later release it
 * compiles them again, because its cache knows a replaced module by the version that was required.
 */
export function kubeRouterModule({ versions }: Release): GoModule {
  const version = versions['kube-router'];
  const isFirst = version === FIRST_POLICY;
  return {
    requires: [
      { path: 'k8s.io/client-go', version: 'v0.36.3' },
      { path: 'k8s.io/component-base', version: 'v0.36.3' },
      { path: 'github.com/cloudnativelabs/kube-router/v2', version: `v${version}` },
    ],
    replaces: pinned(isFirst ? { [JSON_REFERENCE]: 'v0.20.2' } : { ...BELOW_CLIENT, ...NEWER_IN_KUBE_ROUTER }),
    ownProgram: readAsset(isFirst ? 'kube-router-2.1/main.go' : 'kube-router/main.go'),
    packages: { 'kube-router': './program' },
  };
}

const pinned = (versions: Readonly<Record<string, string>>): Readonly<Record<string, ModuleVersion>> =>
  Object.fromEntries(Object.entries(versions).map(([path, version]) => [path, { path, version }]));

/** The versions that Kubernetes 1.36.3 has of further libraries, of which kube-router requires newer ones. */
const NEWER_IN_KUBE_ROUTER = {
  'github.com/fxamacker/cbor/v2': 'v2.9.0',
  'github.com/go-logr/logr': 'v1.4.3',
  'github.com/google/gnostic-models': 'v0.7.0',
  'github.com/prometheus/client_golang': 'v1.23.2',
  'github.com/prometheus/client_model': 'v0.6.2',
  'github.com/prometheus/common': 'v0.67.5',
  'github.com/prometheus/procfs': 'v0.19.2',
  'go.yaml.in/yaml/v2': 'v2.4.3',
  'go.yaml.in/yaml/v3': 'v3.0.4',
  'google.golang.org/protobuf': 'v1.36.12-0.20260120151049-f2248ac996af',
  'k8s.io/api': 'v0.36.3',
  'k8s.io/apimachinery': 'v0.36.3',
  'k8s.io/client-go': 'v0.36.3',
  'k8s.io/kube-openapi': 'v0.0.0-20260317180543-43fb72c5454a',
  'k8s.io/utils': 'v0.0.0-20260210185600-b8788abfbbc2',
  'sigs.k8s.io/json': 'v0.0.0-20250730193827-2d320260d730',
  'sigs.k8s.io/structured-merge-diff/v6': 'v6.3.3',
};

/** The versions that Kubernetes 1.36.3 has of libraries below its client. */
const BELOW_CLIENT = {
  [JSON_REFERENCE]: 'v0.20.2',
  'github.com/go-openapi/jsonpointer': 'v0.21.0',
  'github.com/go-openapi/swag': 'v0.23.0',
  'github.com/mailru/easyjson': 'v0.7.7',
  'github.com/spf13/pflag': 'v1.0.9',
  'golang.org/x/net': 'v0.49.0',
  'golang.org/x/oauth2': 'v0.34.0',
  'golang.org/x/sys': 'v0.40.0',
  'golang.org/x/term': 'v0.39.0',
  'golang.org/x/text': 'v0.33.0',
  'golang.org/x/time': 'v0.14.0',
};

/**
 * It uses the libraries of Kubernetes 1.36.3, as kubectl does.
 * Go has already compiled them, and they are the slowest part of Helm's build.
 */
export function helmModule({ versions }: Release): GoModule {
  const path = 'helm.sh/helm/v4';
  const libraries = [
    'api',
    'apiextensions-apiserver',
    'apimachinery',
    'apiserver',
    'cli-runtime',
    'client-go',
    'component-base',
    'kubectl',
  ];
  return {
    requires: [
      ...one(path, versions.helm),
      ...libraries.map((name) => ({ path: `k8s.io/${name}`, version: 'v0.36.3' })),
    ],
    replaces: pinned(BELOW_CLIENT),
    packages: { helm: `${path}/cmd/helm` },
    stamps: { [`${path}/internal/version.version`]: `v${versions.helm}` },
  };
}
