import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, rmSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { AppError } from '../../errors/app-error.ts';
import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import { tryTls } from '../../hosts/try-tls.ts';
import { openTunnel } from '../../hosts/tunnel.ts';
import { toHostId } from '../../plan/plan.ts';
import { childEnvironment } from '../../process/child-environment.ts';
import { systemWords } from '../../util/system-words.ts';
import { throughTunnel, tlsProbeOf, tunnelPortOf } from './from-workstation.ts';
import { findApi, type KubeconfigRequest } from './find-api.ts';
import { withLogin, writeKubeconfig, type IssuedKubeconfig } from './kubeconfig.ts';

const TIMEOUT_MS = 30_000;
const KILLED_BY_SIGNAL = 128;

export interface ApiTunnelRequest extends KubeconfigRequest {
  /** Default: the cluster's own. 0: any free one. */
  readonly port?: number | undefined;
  readonly onFailure: (line: string) => void;
}

export interface ApiTunnel extends Disposable {
  readonly kubeconfig: IssuedKubeconfig;
}

/** A tested way through SSH to the API proxies of the control planes. Throws `cluster-unreachable`. */
export async function openApiTunnel(request: ApiTunnelRequest): Promise<ApiTunnel> {
  const { cluster, fleet, signal, onFailure, port: localPort = tunnelPortOf(cluster) } = request;
  const way = await findApi({ ...request, isDirect: true });
  const healthyFirst = new Set([toHostId(way.node), ...controlPlaneIds(cluster.nodes)]);
  const hosts = [...healthyFirst].flatMap((hostId) => fleet.get(hostId) ?? []);
  const tunnel = await openTunnel({ hosts, localPort, remotePort: cluster.wide.endpoint.port, signal, onFailure });
  try {
    const kubeconfig = await withLogin(throughTunnel(way, cluster, tunnel.port), undefined, request);
    const why = await tryTls({ ...tlsProbeOf(kubeconfig), timeoutMs: TIMEOUT_MS, signal });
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

interface Signals {
  readonly signal: AbortSignal;
  readonly divert: (listener: (signal: NodeJS.Signals) => void) => Disposable;
}

function hasTerminal(): boolean {
  try {
    closeSync(openSync('/dev/tty', 'r'));
    return true;
  } catch {
    return false;
  }
}

/**
 * Runs the user's command on this terminal, with a temporary file in `KUBECONFIG`. Returns its exit code.
 * The command gets each signal once, because OpenTofu takes a second one as a forced exit. A terminal sends its own
 * to the command too, so kubewright passes on only SIGTERM. Without a terminal, the command has its own session.
 */
export async function runWithKubeconfig(
  [program = '', ...args]: readonly string[],
  { text }: Pick<IssuedKubeconfig, 'text'>,
  { signal, divert }: Signals,
): Promise<number> {
  const folder = await mkdtemp(join(tmpdir(), 'kubewright-tunnel-'));
  try {
    const path = join(folder, 'kubeconfig');
    await writeKubeconfig(path, text);
    signal.throwIfAborted();
    const detached = !hasTerminal();
    using _diverted = divert((name) => {
      if (detached && child.pid !== undefined) process.kill(-child.pid, name);
      else if (name === 'SIGTERM') child.kill(name);
    });
    const child = spawn(program, args, { stdio: 'inherit', detached, env: childEnvironment({ KUBECONFIG: path }) });
    await once(child, 'close').catch((cause: unknown) => {
      const hint = 'install it, or write its path';
      throw new AppError('program-missing', `${program} could not be started: ${systemWords(cause)}`, { hint, cause });
    });
    return child.exitCode ?? KILLED_BY_SIGNAL + constants.signals[child.signalCode ?? 'SIGTERM'];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
