import { stringify } from 'yaml';
import { defaultVersion } from '../catalogue/catalogue.ts';
import { cloudImages, isCloudSystem } from './cloud/cloud-images.ts';
import { POD_CIDR, SERVICE_CIDR, ipv6Of } from './lab-addresses.ts';
import { labPaths } from './lab-paths.ts';
import { requireLabState, systemOf, type LabMachineState, type LabState } from './lab-state.ts';
import { describeSystem, userOf } from './lab-systems.ts';

/** The text of a cluster file for the lab's machines. Throws `usage` if the lab does not exist. */
export async function labClusterFile(name: string): Promise<string> {
  return clusterFileOf(await requireLabState(name));
}

/** The cluster file of a lab. It names the lab's own key and host keys, so it needs no other files. */
export function clusterFileOf(lab: LabState): string {
  const { identityFile, knownHostsFile } = labPaths(lab.name);
  const machines = preparationOf(lab);
  const document = {
    apiVersion: 'kubewright.dev/v1alpha1',
    kind: 'Cluster',
    metadata: { name: lab.name },
    spec: {
      kubernetes: { version: defaultVersion },
      endpoint: { mode: 'local' },
      network: {
        plugin: 'flannel',
        podCIDR: POD_CIDR,
        serviceCIDR: SERVICE_CIDR,
        ...(lab.hasIPv6 === true && { ipv6: {} }),
      },
      ssh: { user: 'root', identityFile, knownHostsFile },
      ...(Object.keys(machines).length > 0 && { machines }),
      addons: { metricsServer: { enabled: true } },
      nodes: lab.machines.map((machine) => nodeOf(lab, machine)),
    },
  };
  // yaml-1.1: other YAML readers may not take `on` or `12:30` for text.
  return stringify(document, { compat: 'yaml-1.1', lineWidth: 0 });
}

/** Lets kubewright change the stock settings of lab machines that would stop `apply`. */
function preparationOf(lab: LabState): object {
  const systems = lab.machines.map((machine) => systemOf(lab, machine));
  const hasSwap = lab.machines.some(({ isVm }) => isVm);
  const isRhelFamily = systems.some((system) => isCloudSystem(system) && cloudImages[system].isRhelFamily);
  const hasFirewall = systems.some((system) => !isCloudSystem(system) && describeSystem(system).hasFirewall);
  return {
    ...(hasSwap && { swap: 'disable' }),
    ...((hasFirewall || isRhelFamily) && { firewall: 'open' }),
    ...(isRhelFamily && { selinux: 'label', kernelModules: 'install' }),
  };
}

function nodeOf(lab: LabState, machine: LabMachineState): object {
  const { name, address, role } = machine;
  const user = userOf(systemOf(lab, machine));
  return {
    name,
    address,
    ...(lab.hasIPv6 === true && { ipv6Address: ipv6Of(lab.index, address) }),
    role,
    ...(user !== undefined && { ssh: { user } }),
  };
}
