import type { ControlPlaneComponent } from '../../../model/control-plane-components.ts';
import { isEtcd35, KUBEADM_FLAGS_OF_35 } from '../../../model/etcd.ts';
import { canonicalRanges } from '../../../model/dual-stack.ts';
import {
  controlPlanesOf,
  etcdVersionsOf,
  getsEtcdPod,
  runningFlag,
  type Flag,
  type FoundCluster,
  type FoundNode,
} from '../found-cluster.ts';
import type { FoundConfiguration } from './read-cluster-settings.ts';
import { VOLUME_PLUGINS } from './kubelet-flags.ts';
import { hasIntermediate } from './read-company-ca.ts';

interface Place {
  readonly component: ControlPlaneComponent;
  readonly node: FoundNode;
  readonly found: FoundCluster;
  readonly held: FoundConfiguration;
}

/** Without `flag`, the cluster file needs no entry. `note` says what changes, if anything does. */
interface Converted {
  readonly flag?: Flag;
  readonly note?: string;
}

/** Flags that users cannot set, with the values that the components have anyway. */
const DEFAULTS: Readonly<Record<ControlPlaneComponent, readonly string[]>> = {
  apiServer: ['anonymous-auth=true', 'endpoint-reconciler-type=lease', 'etcd-prefix=/registry'],
  controllerManager: ['cidr-allocator-type=RangeAllocator'],
  scheduler: [],
  etcd: ['proxy=off', 'enable-v2=false', 'strict-reconfig-check=true'],
};

/** The only differences between the running flags and those of the cluster file. */
export function convertedFlag(flag: Flag, place: Place): Converted {
  const [name, value] = flag;
  if (DEFAULTS[place.component].includes(`${name}=${value}`)) return {};
  if (name === 'cluster-cidr' || name === 'service-cluster-ip-range') return { flag: [name, canonicalRanges(value)] };
  switch (place.component) {
    case 'apiServer':
      return ofApiServer(flag, place);
    case 'controllerManager':
      return ofControllerManager(flag, place);
    case 'scheduler':
      return { flag };
    case 'etcd':
      return ofEtcd(flag, place);
  }
}

/** The address of a control plane, or one that all of them advertise. Its control plane may have left the cluster. */
function isShared(advertised: string, found: FoundCluster): boolean {
  const controlPlanes = controlPlanesOf(found);
  if (controlPlanes.some(({ address }) => address === advertised)) return true;
  return (
    controlPlanes.length > 1 &&
    controlPlanes.every((node) => runningFlag(node, 'kube-apiserver', 'advertise-address') === advertised)
  );
}

function ofApiServer(flag: Flag, { node, found }: Place): Converted {
  const [name, value] = flag;
  if (name === 'advertise-address' && value !== node.address && isShared(value, found))
    return { note: `advertises its own address, not ${value}. --undo keeps this repair` };
  if (name === 'enable-admission-plugins' && !value.split(',').includes('NodeRestriction'))
    return {
      flag: [name, `NodeRestriction,${value}`],
      note: 'gets NodeRestriction, so a kubelet changes only its own node',
    };
  // Kubespray sets it up to 2.31. The check rejects the reconciler that reads it.
  if (name === 'apiserver-count') return { note: 'loses --apiserver-count, which has no effect' };
  if (getsEtcdPod(node) && /^etcd-(servers|cafile|certfile|keyfile)$/.test(name))
    return { note: 'uses only the etcd member on its own node, with a certificate of its own' };
  return { flag };
}

function ofControllerManager(flag: Flag, { held, node }: Place): Converted {
  const [name, value] = flag;
  // `readCompanyCa` has the file.
  if (name === 'root-ca-file' && hasIntermediate(node)) return {};
  if (name === 'flex-volume-plugin-dir' && value.replace(/\/$/, '') === VOLUME_PLUGINS) return {};
  // The cluster file has the size as spec.network.nodePodPrefix, and the name as metadata.name.
  if (/^node-cidr-mask-size(-ipv[46])?$/.test(name) || (name === 'cluster-name' && value === held.clusterName))
    return {};
  if (name === 'allocate-node-cidrs' && value === 'false')
    return { note: 'gives each Node a podCIDR. Your network plugin does not use it, and --undo leaves it there' };
  return { flag };
}

/** Flags that only the first start of a member reads. */
const OF_FIRST_START = /^initial-cluster(-state|-token)?$/;
const OF_CERTIFICATES = /^(peer-)?(cert-file|key-file|trusted-ca-file)$/;
const PROBED = 'http://127.0.0.1:2381';

function ofEtcd(flag: Flag, { node, found }: Place): Converted {
  const [name, value] = flag;
  // `readEtcdFolders` has the folder.
  if (OF_FIRST_START.test(name) || name === 'data-dir') return {};
  if (name === 'enable-v2') return { note: 'stops serving the API v2, which Kubernetes does not use' };
  if (isEtcd35(etcdVersionsOf(found)[0]) && Object.hasOwn(KUBEADM_FLAGS_OF_35, name)) return { flag };
  if (name === 'listen-client-urls')
    return {
      flag: [
        name,
        value
          .split(',')
          .toSorted((a, b) => Number(b.includes('//127.')) - Number(a.includes('//127.')))
          .join(','),
      ],
    };
  if (!getsEtcdPod(node)) return { flag };
  // kubeadm turns the check on with a feature gate.
  if (name === 'name' || OF_CERTIFICATES.test(name) || `${name}=${value}` === 'experimental-initial-corrupt-check=true')
    return {};
  if (name === 'experimental-watch-progress-notify-interval')
    return { flag: ['watch-progress-notify-interval', value] };
  if (name === 'listen-metrics-urls' && !value.split(',').includes(PROBED) && !value.includes('0.0.0.0:2381'))
    return { flag: [name, `${value},${PROBED}`] };
  return { flag };
}
