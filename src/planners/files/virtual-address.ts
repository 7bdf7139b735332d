import { KEEPALIVED_CONFIG, KEEPALIVED_PID, type HeldAddress } from '../../facts/virtual-address.ts';
import { VIRTUAL_ADDRESS_UNIT } from '../../facts/kubernetes-paths.ts';
import { API_SERVER_PORT, type NodeContext } from '../../model/cluster.ts';
import { readyAt } from '../../shell/readiness-shell.ts';
import { RECORD_INPUTS } from '../../shell/remote-paths.ts';
import { sha256 } from '../../util/sha256.ts';
import type { NodeFile } from '../documents/patches.ts';

/** SELinux lets keepalived run scripts without limits only from this folder. */
const CHECK = '/usr/libexec/keepalived/kubewright-ready';
const UNIT_PATH = `/etc/systemd/system/${VIRTUAL_ADDRESS_UNIT}`;
export const VIRTUAL_ADDRESS_INPUTS: readonly string[] = [KEEPALIVED_CONFIG, CHECK, UNIT_PATH];

/** The virtual address on one control plane. */
export interface Candidate {
  readonly address: string;
  /** The interface that gets the address. */
  readonly heldOn: string;
  /** The interface with the node's own address. */
  readonly talksOn: string;
  /** Earlier addresses, which stay until the new one serves. */
  readonly former?: readonly HeldAddress[];
}

const HIGHEST_PRIORITY = 250;
/**
 * After a holder has left, each candidate waits (256 - priority) / 256 s.
 * So the first one is heard 78 ms before the second one would take the address too.
 */
const PRIORITY_STEP = 20;
const CHECK_SECONDS = 3;

/** From 1 to 255. Virtual addresses of one /24 differ in it, so two clusters there ignore each other. */
const routerId = (address: string): number => Math.max(1, Number(address.split('.').at(-1)));

/**
 * Three failed checks take less time than an API server serves on after it was told to stop. `nopreempt` leaves the
 * address where it is, because every move breaks open connections.
 * If two have held it, the neighbours may have heard the loser last. The winner therefore announces it again.
 */
function instance(
  { node, controlPlanes: { members } }: NodeContext,
  { address, talksOn }: Candidate,
  id: number,
  held: readonly HeldAddress[],
): string {
  const own = node.address.openFor(node.name);
  const others = members.filter(({ name }) => name !== node.name).map((peer) => peer.address);
  const step = Math.min(PRIORITY_STEP, Math.floor(HIGHEST_PRIORITY / members.length));
  // Without a peer, keepalived would send to the multicast group of all routers in the network.
  const peers = others.length > 0 ? others : ['127.0.0.1'];
  return `vrrp_instance ${id === routerId(address) ? 'api' : `former_${id}`} {
  state BACKUP
  nopreempt
  interface ${talksOn}
  virtual_router_id ${id}
  priority ${HIGHEST_PRIORITY - step * members.findIndex(({ name }) => name === node.name)}
  advert_int 1
  higher_prio_send_advert true
  garp_master_delay 1
  garp_master_refresh 10
  unicast_src_ip ${own}
  unicast_peer {
${peers.map((peer) => `    ${peer}`).join('\n')}
  }
  virtual_ipaddress {
${held.map((each) => `    ${each.address}/32 dev ${each.heldOn}`).join('\n')}
  }
  track_script {
    api_server
  }
}
`;
}

/** At a reload, keepalived recognises an instance by its router ID, and leaves its addresses where they are. */
function config(context: NodeContext, candidate: Candidate): string {
  const all = [...(candidate.former ?? []), candidate];
  const ids = [...new Set(all.map(({ address }) => routerId(address)))];
  const instances = ids.map((id) =>
    instance(
      context,
      candidate,
      id,
      all.filter(({ address }) => routerId(address) === id),
    ),
  );
  return `# Written by kubewright: peers are the other control planes of the cluster.
global_defs {
  script_user root
  enable_script_security
  max_auto_priority -1
}
vrrp_script api_server {
  script ${CHECK}
  interval 1
  timeout ${CHECK_SECONDS + 1}
  fall 3
  rise 1
  init_fail
}
${instances.join('')}`;
}

/**
 * A keepalived that is killed leaves the address behind. At a shutdown, this unit stops before those that end the pods.
 */
function unit(...addresses: readonly string[]): string {
  const record = `-${RECORD_INPUTS} ${VIRTUAL_ADDRESS_UNIT} ${VIRTUAL_ADDRESS_INPUTS.join(' ')}`;
  const drop = (when: string): string =>
    addresses.map((address) => `${when}=-ip -4 address flush to ${address}/32`).join('\n');
  return `# Written by kubewright.
[Unit]
Description=Holds the virtual address of the cluster's API
Wants=network-online.target
After=network-online.target containerd.service kubelet.service
StartLimitIntervalSec=0

[Service]
ExecStartPre=${record}
${drop('ExecStartPre')}
ExecStart=/usr/sbin/keepalived --dont-fork --dont-respawn --vrrp --use-file ${KEEPALIVED_CONFIG} \
--pid ${KEEPALIVED_PID} --vrrp_pid ${KEEPALIVED_PID.replace('.pid', '-vrrp.pid')}
ExecReload=${record}
ExecReload=/bin/kill -HUP $MAINPID
${drop('ExecStopPost')}
KillMode=mixed
Restart=always
RestartSec=1
Nice=-10

[Install]
WantedBy=multi-user.target
`;
}

/** Whether keepalived has started for this address. `startedWith` is the record of its inputs. */
export const isStartedFor = (address: string, startedWith: string | undefined): boolean =>
  startedWith?.includes(`${UNIT_PATH} ${sha256(unit(address))}\n`) === true;

export function virtualAddressFiles(context: NodeContext, candidate: Candidate): readonly NodeFile[] {
  const { name, address } = context.node;
  const check = `#!/bin/sh
# Written by kubewright. This control plane may hold the virtual address while its own API server is ready.
exec ${readyAt(`${address.openFor(name)}:${API_SERVER_PORT}`, String(CHECK_SECONDS))}
`;
  return [
    { path: CHECK, mode: '755', text: check },
    { path: KEEPALIVED_CONFIG, mode: '644', text: config(context, candidate) },
    {
      path: UNIT_PATH,
      mode: '644',
      text: unit(candidate.address, ...(candidate.former ?? []).map((each) => each.address)),
    },
  ];
}
