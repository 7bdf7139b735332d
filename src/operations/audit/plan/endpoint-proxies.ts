import { familyOf, type PackageManager } from '../../../catalogue/distributions.ts';
import { fileAction } from '../../../actions/kinds/file.ts';
import type { Action } from '../../../actions/action.ts';
import { fileKey, platformKey } from '../../../facts/keys.ts';
import type { Reported } from '../../../model/reported.ts';
import { membership } from '../../../model/membership.ts';
import type { Planned } from '../../../plan/plan.ts';
import { apiServerAddress, isNode, type Machine } from '../rules/evidence/machine.ts';
import { after, type SomeStep, type StepsByNode, type StepHandle } from '../../../planners/board/step-handle.ts';
import {
  API_PROXY_CA,
  API_PROXY_INPUTS,
  API_PROXY_UNIT,
  apiProxyFiles,
  apiUpstream,
  type ApiProxy,
  type ApiUpstream,
} from '../../../planners/files/api-proxy.ts';
import type { NodeFile } from '../../../planners/documents/patches.ts';
import { hostsText, recorderFile } from '../../../planners/files/system.ts';
import { goal } from '../../../planners/board/step-types.ts';
import { NO_AUTHORITY, authorityText } from './endpoint-proofs.ts';
import type { EndpointTarget } from './endpoint-target.ts';
import { apiPort, hostIdOfMachine, notSeen, type RepairPlanning } from './repair-planning.ts';
import { HOSTS_FILE } from '../../../facts/kubernetes-paths.ts';

const PACKAGES = ['haproxy', 'openssl'];

const NO_MANAGER = 'kubewright does not know how to install haproxy on its distribution';

const NO_UPSTREAM =
  'it reports no valid IP address, so no proxy can connect to its API server. Repair or replace this control plane';

const managerKey = platformKey(
  'keeps its packages by',
  ({ platform }): PackageManager | 'none' => familyOf(platform)?.packageManager ?? 'none',
);

/**
 * Drafts the API proxy of kubewright's own clusters on every node.
 * The endpoint's name then means the machine itself, and the proxy forwards to every control plane that answers.
 */
export function planEndpointProxies(
  planning: RepairPlanning,
  target: EndpointTarget,
  certificates: readonly SomeStep[],
): StepsByNode {
  const { board } = planning;
  const authority = authorityText(planning);
  const plan = (machine: Machine): StepHandle => {
    const why = obstacleOn(planning, machine, authority);
    const [id, hostId] = [`${machine.name}/endpoint`, hostIdOfMachine(machine)];
    const manager = board.read(hostId, managerKey);
    if (why !== undefined || authority === undefined) return board.refuse(id, hostId, why ?? NO_AUTHORITY);
    if (manager === undefined || manager === 'none') return board.refuse(id, hostId, NO_MANAGER);
    const actions = proxyActions(planning, machine, { target, authority, manager });
    return board.add({
      id,
      title: `set up an API proxy for ${target.host}`,
      on: { hostId },
      needs: after(...certificates),
      actions,
    });
  };
  return new Map(planning.view.machines.filter(isNode).map((machine) => [machine.name, plan(machine)]));
}

/**
 * Returns why no proxy can be set up there. All probes are requested first,
 * so that planning for bare machines finds them.
 */
function obstacleOn(
  { board }: RepairPlanning,
  machine: Machine,
  authority: Reported<'certificates'> | undefined,
): string | undefined {
  const hostId = hostIdOfMachine(machine);
  for (const path of [HOSTS_FILE, API_PROXY_CA]) board.look({ probe: 'file', path, text: true });
  for (const name of PACKAGES) board.look({ probe: 'package', name });
  board.look(
    { probe: 'unit', unit: API_PROXY_UNIT },
    ...[recorderFile.path, ...API_PROXY_INPUTS].map((path) => ({ probe: 'file', path, text: true }) as const),
  );
  const hosts = board.read(hostId, fileKey(HOSTS_FILE));
  if (machine.facts === undefined || hosts === undefined || board.read(hostId, managerKey) === undefined)
    return notSeen(machine);
  if (authority === undefined) return NO_AUTHORITY;
  if (machine.isControlPlane && upstreamOf(machine) === undefined) return NO_UPSTREAM;
  if (hosts.type !== 'file' || hosts.text === undefined)
    return `kubewright could not read ${HOSTS_FILE}, which it only edits and never replaces`;
  // The comment in cloud-init's templates shows this (cloud-init documentation, module Update Etc Hosts).
  if (/manage_etc_hosts' as (true|localhost)/i.test(hosts.text))
    return `cloud-init replaces ${HOSTS_FILE} at each boot, and would remove the name. Write manage_etc_hosts: false into /etc/cloud/cloud.cfg.d/99-hosts.cfg, and remove the setting from the user data and from the comment in ${HOSTS_FILE}. Then run the command again`;
  return undefined;
}

interface ProxyWanted {
  readonly manager: PackageManager;
  readonly target: EndpointTarget;
  readonly authority: Reported<'certificates'>;
}

function proxyActions(
  planning: RepairPlanning,
  machine: Machine,
  { target, authority, manager }: ProxyWanted,
): readonly Planned<Action>[] {
  const { board } = planning;
  const hostId = hostIdOfMachine(machine);
  const write = ({ path, mode, text }: NodeFile): Planned<Action> =>
    goal(
      fileAction(
        { path, mode, owner: 'root:root', content: board.texts.contentOf(text) },
        board.read(hostId, fileKey(path)),
      ),
    );
  const hosts = board.read(hostId, fileKey(HOSTS_FILE));
  const now = hosts?.type === 'file' ? hosts : undefined;
  return [
    goal({ kind: 'packages', manager, names: PACKAGES, keepOff: [{ package: 'haproxy', unit: 'haproxy.service' }] }),
    write(recorderFile),
    write({ path: API_PROXY_CA, mode: '644', text: authority }),
    ...apiProxyFiles(proxyOf(planning, machine, target)).map(write),
    goal({ kind: 'unit', unit: API_PROXY_UNIT, want: 'running', inputs: API_PROXY_INPUTS, onChange: 'reload' }),
    write({ path: HOSTS_FILE, mode: now?.mode ?? '644', text: hostsText(now?.text ?? '', target) }),
  ];
}

function upstreamOf(machine: Machine): ApiUpstream | undefined {
  return apiUpstream({ name: machine.name, address: apiServerAddress(machine), port: apiPort(machine) });
}

function proxyOf({ view }: RepairPlanning, machine: Machine, endpoint: EndpointTarget): ApiProxy {
  const upstreams = view.controlPlanes.flatMap((each) => upstreamOf(each) ?? []);
  return {
    role: machine.isControlPlane ? 'control-plane' : 'worker',
    endpoint,
    upstreams: membership(upstreams, ({ name }) => name),
  };
}
