import { posix } from 'node:path';
import { certificateKey, fileKey } from '../../../facts/keys.ts';
import { configMapEntryKey } from '../../../actions/kinds/config-map-entry.ts';
import { SERVING_WORK_DIR } from '../../../actions/kinds/serving-names.ts';
import { holdsCredential } from '../../../facts/machine/credentials.ts';
import type { Foreign } from '../../../model/foreign.ts';
import { apiServerAddress, type Machine } from '../rules/evidence/machine.ts';
import { sharedDocumentOf } from '../rules/evidence/shared-documents.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';
import { otherServerGates } from '../../../planners/board/disruption-guard.ts';
import { after, type StepHandle, type SomeStep } from '../../../planners/board/step-handle.ts';
import { Turns, TURN_DEADLINE_MS } from '../../../planners/board/turns.ts';
import { nodeText } from '../../../planners/documents/shared-text.ts';
import { goal, type Gate } from '../../../planners/board/step-types.ts';
import type { EndpointTarget } from './endpoint-target.ts';
import {
  apiPort,
  flagOf,
  hostIdOfMachine,
  notSeen,
  ownServerOf,
  repairsOf,
  servingMachines,
  type RepairPlanning,
} from './repair-planning.ts';
import { lenientDocument } from '../../../facts/read-yaml.ts';

const servingNamesStep = (node: string): string => `${node}/serving-certificate`;

/** Paths of the API server's certificate and key, and of the CA, on a control plane. */
interface ServingFiles {
  readonly certificate: string;
  readonly key: string;
  readonly authority: string;
  readonly authorityKey: string;
}

/**
 * Drafts the new name in the certificate of every API server, one control plane after another.
 * Nothing may use the name before these steps.
 */
export function planServingNames(
  planning: RepairPlanning,
  { host }: EndpointTarget,
  before: readonly StepHandle[],
): readonly SomeStep[] {
  const turns = new Turns(planning.board, { needs: after(...before) });
  return planning.view.controlPlanes.map((machine) => planOne(planning, machine, host, turns));
}

function planOne(planning: RepairPlanning, machine: Machine, host: string, turns: Turns): SomeStep {
  const { board } = planning;
  const hostId = hostIdOfMachine(machine);
  const files = servingFiles(machine);
  if (files === undefined)
    return refused(
      planning,
      machine,
      machine.facts === undefined ? notSeen(machine) : 'the certificate of its API server could not be checked',
    );
  board.look(
    { probe: 'certificate', path: files.certificate },
    { probe: 'file', path: files.certificate, text: false },
  );
  const now = board.read(hostId, certificateKey(files.certificate));
  const file = board.read(hostId, fileKey(files.certificate));
  if (now === undefined || file?.type !== 'file')
    return refused(planning, machine, `${files.certificate} could not be read`);
  if (now.includes(host)) return undefined;
  const shared = board.read(undefined, configMapEntryKey(KUBEADM.configMap, KUBEADM.key));
  const { state, why } = sharedDocumentOf(KUBEADM, shared);
  // This check comes first, because a text that cannot be read may also contain a credential.
  if (shared === undefined || state !== 'read') return leaveUnreadable(planning, machine, why);
  // The input for kubeadm is part of the plan, which is shown and written to the journal.
  if (holdsCredential(shared)) return leaveCredential(planning, machine, host);
  const config = kubeadmConfig(shared, machine, [...now, host]);
  if (config === undefined)
    return leaveUnreadable(planning, machine, 'it is not a ClusterConfiguration with an apiVersion');
  if (!hasAuthorityKey(machine, files)) return leaveWithoutKey(planning, machine, files, host);
  return turns.add({
    id: servingNamesStep(machine.name),
    title: `add ${host} to the certificate of the API server`,
    on: { hostId },
    gates: othersServe(planning, machine),
    // Uses the machine's own address, because the API server may not listen on loopback.
    actions: [
      goal({
        kind: 'serving-names',
        names: [host],
        ...files,
        was: file.sha256,
        config: board.texts.add(config),
        shownAt: ownServerOf(machine).replace('https://', ''),
      }),
    ],
  });
}

/** The API server does not restart, but a wrong certificate would make it useless. */
function othersServe(planning: RepairPlanning, { name }: Machine): readonly Gate[] {
  const all = servingMachines(planning);
  const own = all.find(({ node }) => node === name);
  return own === undefined
    ? []
    : otherServerGates({ own, others: all.filter((other) => other !== own), gateDeadlineMs: TURN_DEADLINE_MS });
}

function servingFiles(machine: Machine): ServingFiles | undefined {
  const [certificate, key, authority] = ['tls-cert-file', 'tls-private-key-file', 'client-ca-file'].map((flag) =>
    flagOf(machine, 'kube-apiserver', flag),
  );
  if (certificate === undefined || key === undefined || authority === undefined) return undefined;
  return { certificate, key, authority, authorityKey: authority.replace(/\.(crt|pem)$/, '.key') };
}

/** Whether the key is there. Only the names of files are known. */
function hasAuthorityKey({ facts }: Machine, { authorityKey }: ServingFiles): boolean {
  return facts?.directories[posix.dirname(authorityKey)]?.includes(posix.basename(authorityKey)) === true;
}

interface ClusterConfiguration {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly apiServer?: { readonly certSANs?: readonly string[] };
}

/**
 * The input from which kubeadm makes this machine's certificate. It has the cluster's configuration, and the machine's
 * address and name. It also has every current name of the certificate, so that these names keep working.
 * Undefined if the configuration is something else.
 */
function kubeadmConfig(shared: Foreign, machine: Machine, names: readonly string[]): string | undefined {
  const cluster = lenientDocument(shared)?.toJS() as ClusterConfiguration | undefined;
  if (cluster?.kind !== 'ClusterConfiguration' || cluster.apiVersion === undefined) return undefined;
  const certSANs = [...new Set([...(cluster.apiServer?.certSANs ?? []), ...names])];
  const init = {
    apiVersion: cluster.apiVersion,
    kind: 'InitConfiguration',
    localAPIEndpoint: { advertiseAddress: apiServerAddress(machine), bindPort: apiPort(machine) },
    nodeRegistration: { name: machine.name },
  };
  return [init, { ...cluster, certificatesDir: SERVING_WORK_DIR, apiServer: { ...cluster.apiServer, certSANs } }]
    .map(nodeText)
    .join('---\n');
}

function refused({ board }: RepairPlanning, machine: Machine, why: string): StepHandle {
  return board.refuse(servingNamesStep(machine.name), hostIdOfMachine(machine), why);
}

const SHARED = `${KUBEADM.key} of ConfigMap ${KUBEADM.configMap}`;

function leaveCredential(planning: RepairPlanning, machine: Machine, host: string): StepHandle {
  return leave(
    planning,
    machine,
    `${SHARED} contains a password, a token or a key, which kubewright writes into no plan or journal`,
    [
      `on ${machine.name}, add ${host} to the names of the API server's certificate (kubeadm init phase certs apiserver), or remove the credential`,
    ],
  );
}

function leaveUnreadable(planning: RepairPlanning, machine: Machine, why: string): StepHandle {
  return leave(
    planning,
    machine,
    `${SHARED}, from which kubeadm makes the certificate of the API server, cannot be read: ${why}`,
    ['kubectl -n kube-system edit configmap kubeadm-config: make it one ClusterConfiguration that kubeadm reads'],
  );
}

function leaveWithoutKey(
  planning: RepairPlanning,
  machine: Machine,
  { certificate, authorityKey }: ServingFiles,
  host: string,
): StepHandle {
  return leave(
    planning,
    machine,
    `${machine.name} has no ${authorityKey}, which must sign the certificate of its API server`,
    [`copy it from a control plane that has it, or sign a certificate for ${host} and save it as ${certificate}`],
  );
}

/** Leaves the change to a person, with the reason, under the finding that needs the name. */
function leave(planning: RepairPlanning, machine: Machine, why: string, steps: readonly string[]): StepHandle {
  const [repair] = repairsOf(planning, 'stable-endpoint');
  if (repair !== undefined)
    planning.byHand.push({ code: repair.code, steps: [why, ...steps, 'then run the command again'] });
  return refused(planning, machine, why);
}
