import { mustKubewright } from '../kubewright.ts';
import type { TestLab } from '../test-lab.ts';
import type { Life } from './operation.ts';
import * as adoption from './operations/adoption.ts';
import * as data from './operations/data.ts';
import * as cache from './operations/dns-cache.ts';
import * as keys from './operations/keys.ts';
import * as machines from './operations/machines.ts';
import * as maintenance from './operations/maintenance.ts';
import * as nodes from './operations/nodes.ts';
import * as repairs from './operations/repairs.ts';
import * as settings from './operations/settings.ts';

const FIRST_NODES = ['cp-1', 'cp-2', 'cp-3', 'w-1'];
const patchUpgrade = maintenance.upgrade('1.36.8', '3.6.18');
const minorUpgrade = maintenance.upgrade('1.37.3', '3.7.5', [patchUpgrade]);

export const NODES_AND_VERSIONS: Life = {
  name: 'nodes',
  hasGatekeeper: true,
  lab: { name: 'kwnodes', subnet: '10.88.246.0/24', controlPlanes: 5, workers: 2 },
  stages: [
    [nodes.create(FIRST_NODES)],
    [
      ...[nodes.addWorker, nodes.removeWorker, nodes.renameWorker],
      ...[nodes.replaceControlPlane, nodes.replaceDeadLeader, nodes.moveControlPlane],
      ...[settings.changeSettings, settings.putBackManualEdits, settings.tryBadFlag, settings.tryBadNodeSetting],
      ...[settings.installChart, settings.removeChart, maintenance.reboot, maintenance.updateSystem],
      ...[patchUpgrade, minorUpgrade],
    ],
  ],
  interrupts: [[patchUpgrade, minorUpgrade], [nodes.replaceControlPlane]],
};

export const KEYS_AND_DATA: Life = {
  name: 'keys',
  hasGatekeeper: true,
  lab: { name: 'kwkeys', subnet: '10.88.218.0/24', controlPlanes: 4, workers: 2 },
  stages: [
    [
      nodes.create(FIRST_NODES, (draw) => ({
        backup: { everyHours: 1, keep: 2 },
        controlPlane: {
          ...draw.one('keys', [{}, { keyType: 'ECDSA-P256', certificateLifetimeDays: 200 }]),
          etcd: { extraArgs: { 'quota-backend-bytes': data.QUOTA_BYTES } },
        },
      })),
    ],
    [
      ...[keys.renewCertificates, keys.renewExpired, keys.renewByTimer],
      ...[keys.trustNewCas, keys.dropOldCas, keys.rotateSaKey, keys.rotateEncryptionKey],
      ...[data.defragment, data.recover, data.rejoinLost, data.backUp, data.restoreInPlace],
    ],
    [data.restoreElsewhere],
    [machines.reset(false)],
  ],
};

export const ADOPTION: Life = {
  name: 'adoption',
  lab: { name: 'kwforeign', subnet: '10.88.189.0/24', controlPlanes: 4, workers: 2 },
  stages: [
    ...[[adoption.auditKubespray], [adoption.fixFindings], [adoption.adopt], [adoption.undoAdoption]],
    ...[[adoption.adoptWithEtcdElsewhere], [adoption.finishAdoption]],
    ...[[cache.handOver], [cache.changeDns], [nodes.add('control-plane')]],
    // With four control planes, the upgrade would take a third of the life.
    [adoption.removeFirst, repairs.repairFiles, maintenance.upgrade('1.36.8', '3.6.8', [adoption.removeFirst])],
    ...[[maintenance.rebootWorker], [cache.resetWithCache]],
  ],
};

const ODD_LAB: TestLab = { name: 'kwodd', subnet: '10.88.232.0/24', controlPlanes: 3, workers: 2 };
/** In the order of the machines. The last one is the bastion. */
const SYSTEMS = ['debian-12', 'ubuntu-26.04-like', 'rocky-9-like', 'debian-13', 'debian-12'];

async function raiseOddMachines(): Promise<void> {
  const { name, subnet, controlPlanes } = ODD_LAB;
  for (const [index, system] of SYSTEMS.entries()) {
    const [planes, workers] = [Math.min(index + 1, controlPlanes), Math.max(0, index + 1 - controlPlanes)];
    const counts = ['--control-planes', String(planes), '--workers', String(workers)];
    await mustKubewright(['lab', 'up', '--name', name, '--subnet', subnet, '--ipv6', ...counts, '--os', system]);
  }
}

export const ODD_MACHINES: Life = {
  name: 'machines',
  lab: ODD_LAB,
  raise: raiseOddMachines,
  stages: [
    [machines.createOnOddMachines],
    [machines.grow],
    [
      ...[settings.changeDns, settings.changeProxyMode, settings.changeWorker, settings.tryBadKubeletFlag],
      ...[maintenance.drain, maintenance.uncordon],
      ...[repairs.repairBinding, repairs.repairKubelet, repairs.rebuildMember, repairs.rebuildWorker],
    ],
    [machines.shrink],
    [machines.reset(true)],
  ],
};

export const LIVES = [NODES_AND_VERSIONS, KEYS_AND_DATA, ADOPTION, ODD_MACHINES];
