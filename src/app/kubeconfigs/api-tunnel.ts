import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { AppError } from '../../errors/app-error.ts';
import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import { tryTls } from '../../hosts/try-tls.ts';
import { openTunnel } from '../../hosts/tunnel.ts';
import { toHostId } from '../../plan/plan.ts';
import { childEnvironment } from '../../process/child-environment.ts';
import { systemWords } from '../../util/system-words.ts';
import { throughTunnel, trialOf, tunnelPortOf } from './from-workstation.ts';
import { adminKubeconfig, writeKubeconfig, type AdminKubeconfig, type KubeconfigRequest } from './kubeconfig.ts';

const TIMEOUT_MS = 30_000;
const KILLED_BY_SIGNAL = 128;

export interface ApiTunnelRequest extends KubeconfigRequest {
  /** Default: the cluster's own. 0: any free one. */
  readonly port?: number | undefined;
  readonly onFailure: (line: string) => void;
}

export interface ApiTunnel extends Disposable {
  readonly kubeconfig: AdminKubeconfig;
}

/** A tested way through SSH to the API proxies of the control planes. Throws `cluster-unreachable`. */
export async function openApiTunnel(request: ApiTunnelRequest): Promise<ApiTunnel> {
  const { cluster, fleet, signal, onFailure, port: localPort = tunnelPortOf(cluster) } = request;
  const admin = await adminKubeconfig({ ...request, isDirect: true });
  const healthyFirst = new Set([toHostId(admin.node), ...controlPlaneIds(cluster.nodes)]);
  const hosts = [...healthyFirst].flatMap((hostId) => fleet.get(hostId) ?? []);
  const tunnel = await openTunnel({ hosts, localPort, remotePort: cluster.wide.endpoint.port, signal, onFailure });
  try {
    const kubeconfig = throughTunnel(admin, cluster, tunnel.port);
    const why = await tryTls({ ...trialOf(kubeconfig), timeoutMs: TIMEOUT_MS, signal });
    if (why === undefined) return { ...tunnel, kubeconfig };
    throw new AppError('cluster-unreachable', 'no control plane forwards connections to the API', {
      details: [why],
      hint: 'check AllowTcpForwarding and PermitOpen of their sshd, and the options of your key in authorized_keys',
    });
  } catch (error) {
    tunnel[Symbol.dispose]();
    throw error;
  }
}

/** Runs the user's command on this terminal, with a temporary file in `KUBECONFIG`. Returns its exit code. */
export async function runWithKubeconfig(
  [program = '', ...args]: readonly string[],
  { text }: Pick<AdminKubeconfig, 'text'>,
  signal: AbortSignal,
): Promise<number> {
  const folder = await mkdtemp(join(tmpdir(), 'kubewright-tunnel-'));
  try {
    const path = join(folder, 'kubeconfig');
    await writeKubeconfig(path, text);
    signal.throwIfAborted();
    const child = spawn(program, args, { stdio: 'inherit', env: childEnvironment({ KUBECONFIG: path }) });
    signal.addEventListener('abort', () => child.kill(), { once: true });
    await once(child, 'close').catch((cause: unknown) => {
      const hint = 'install it, or write its path';
      throw new AppError('program-missing', `${program} could not be started: ${systemWords(cause)}`, { hint, cause });
    });
    return child.exitCode ?? KILLED_BY_SIGNAL + constants.signals[child.signalCode ?? 'SIGTERM'];
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
