import type { ApiCall, ApiReply } from '../shell/api-call.ts';
import type { PackedFile } from './packed-file.ts';
import type { FetchOutcome, FetchRequest, ShareRequest, ShareState } from './shared-files.ts';
import type { Duplex } from 'node:stream';

/** How to reach one machine with OpenSSH. For missing fields, the user's ssh configuration applies. */
export interface HostTarget {
  readonly name: string;
  /** Address or name that ssh connects to. */
  readonly address: string;
  /** Users other than root become root with sudo. */
  readonly user: string;
  readonly port?: number;
  /** In the format of ssh's `-J`. */
  readonly jump?: string;
  readonly identityFile?: string;
  /** A key for jump hosts, in addition to `identityFile` and those of the user's configuration. */
  readonly jumpIdentityFile?: string;
  readonly knownHostsFile?: string;
  /** Rejects a host key that ssh does not know yet, even if the user's configuration accepts it. */
  readonly onlyKnownKey?: boolean;
  /** The only host key that counts, whatever ssh knows. */
  readonly hostKey?: string;
  /** The same for jump hosts, by `host[:port]`. */
  readonly jumpHostKeys?: Readonly<Record<string, string>>;
  /**
   * Accepts the first key that the host and each jump host show, unless the fields above have one.
   * `unknown`: only if ssh knows no other. `changed`: for the host itself, even then.
   */
  readonly acceptsKeys?: 'unknown' | 'changed';
}

/** Keys that only `acceptsKeys` has let pass. */
export interface AcceptedKeys {
  readonly own: string | undefined;
  readonly jumps: Readonly<Record<string, string>>;
}

/** The cause of `host-unreachable` for a machine that accepts the login, and so is alive. */
export const NO_COMMANDS = 'login-runs-no-commands';

/** Traffic per host since the adapter was created. A round trip is one remote command over the open connection. */
export interface Traffic {
  readonly roundTrips: number;
  readonly bytesSent: number;
  readonly bytesReceived: number;
}

/** The right to change a host. A host rejects scripts with a lower number than it has seen. */
export interface Fence {
  readonly runId: string;
  readonly token: number;
}

/** Names the detached script of a step on a host. */
export interface RunName {
  readonly runId: string;
  readonly stepId: string;
}

/** Everything that one step does on one host, as one script. */
export interface RunRequest {
  readonly fence: Fence;
  /** Id of the step. Together with `fence.runId`, it names the run on the host. */
  readonly stepId: string;
  /**
   * POSIX shell. Its inputs are files at `$KW_IN/<name>`.
   * It prints markers with the nonce `$KW_NONCE` (`shell/markers.ts`): action started, action finished, slot provided.
   */
  readonly script: string;
  /**
   * Secrets and other input files of this run, by name. They have mode 0600, are in `/run`, and are removed at the end.
   */
  readonly inputs: ReadonlyMap<string, Uint8Array>;
  /**
   * `detached`: runs as a transient systemd unit. A lost connection or a killed kubewright neither ends nor repeats it.
   * `attached`: runs within the connection and stores nothing.
   * It is for scripts that print secrets (slots) and are safe to repeat.
   */
  readonly mode: 'detached' | 'attached';
  readonly deadlineMs: number;
}

export type HostRunEvent =
  | { readonly type: 'action.started'; readonly index: number }
  | { readonly type: 'action.finished'; readonly index: number }
  | { readonly type: 'output'; readonly index: number | undefined; readonly line: string }
  | { readonly type: 'slot.provided'; readonly slot: string; readonly bytes: Uint8Array }
  | { readonly type: 'exited'; readonly exitCode: number };

/** A local file that the host must have at `/var/lib/kubewright/blobs/<sha256>`. */
export interface Blob {
  readonly sha256: string;
  readonly sizeBytes: number;
  readonly path: string;
  /** A compressed copy. It is sent instead if the host can unpack it. */
  readonly packed?: PackedFile | undefined;
  /** The host reads it once, with a program that checks its contents, and removes it. So it need not reach the disk. */
  readonly isTemporary?: boolean;
}

export interface UploadOptions {
  readonly signal: AbortSignal;
  /**
   * Called with the bytes that this upload has sent, and with all that it will send.
   * The second number changes when the host tells what it has.
   */
  readonly onProgress?: (sentBytes: number, totalBytes: number) => void;
  /** Called if the compressed copy does not give the blob. The upload continues without it. */
  readonly onDamaged?: (packed: PackedFile) => void;
  /**
   * If given, the host keeps the compressed copy for other nodes while it shares files.
   * Called if it has the whole copy.
   */
  readonly onKept?: (() => void) | undefined;
}

/** A file that a script has written on the host, on its way to this process. Disposing ends the transfer. */
export interface Download extends AsyncDisposable {
  readonly sizeBytes: number;
  /** As the host computed it. */
  readonly sha256: string;
  /** Exactly `sizeBytes` bytes. Throws if the connection is lost, or if they do not have the digest. */
  readonly bytes: () => AsyncIterable<Uint8Array>;
}

export interface DownloadOptions {
  readonly signal: AbortSignal;
  /** For the script. */
  readonly timeoutMs: number;
  /** A larger file is rejected before any of it is sent. */
  readonly limitBytes: number;
}

export interface LockHolder {
  readonly runId: string;
  readonly token: number;
  /** `user@machine pid command`, for people. */
  readonly owner: string;
  readonly since: string;
  readonly expires: string;
}

/**
 * `before`: the number of another run that had the lock last. `held: false`: the lock has expired or was released, but
 * the request's number is not higher than that of the last holder.
 */
export type LockAnswer =
  | { readonly taken: true; readonly before?: number }
  | { readonly taken: false; readonly held: boolean; readonly holder: LockHolder };

export interface ReadOptions {
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  /** What the script asks. A simulated host answers by it, and a real one ignores it. */
  readonly topic?: { readonly id: string };
  /** Called when the script is on its way, after any wait for a connection. */
  readonly onSent?: () => void;
  /** For the whole output, instead of the usual 16 MiB. That limit stays for each line. */
  readonly limitBytes?: number;
}

export interface ApiOptions extends Pick<ReadOptions, 'signal' | 'topic' | 'onSent'> {
  /** Shell that connects descriptor 3 and standard output to the API server. Calls with the same share a connection. */
  readonly login: string;
  /** How long the API server may send no part of any answer. */
  readonly timeoutMs: number;
  /** Counts the answer as it arrives, after decompression. If it throws, the call ends with that error. */
  readonly onBytes?: (bytes: number) => void;
}

/**
 * One machine. Every call throws `host-unreachable` if the machine is unreachable or rejects the login. The host
 * multiplies every time limit by the user's factor (`timeout-factor.ts`), and gives the factor to scripts
 * (`shell/time-limit.ts`).
 */
export interface Host {
  readonly target: HostTarget;
  readonly traffic: () => Traffic;
  /** Starts to connect, and does not wait for the login. The next request reports a failure. */
  readonly connectAhead?: (signal: AbortSignal) => Promise<void>;
  /** Logs in, and keeps the connection until the command ends. Later requests never wait for other hosts. */
  readonly stayConnected?: (signal: AbortSignal) => Promise<void>;
  /** Whether the machine has accepted the connection. A machine that has, and does not answer, is slow. */
  readonly isConnected?: () => boolean;
  /** Returns the keys that were accepted so far. Later logins accept no further ones. */
  readonly endAccepting?: () => AcceptedKeys;
  /** Opens a TCP connection to a port on the host's loopback address. If that fails, the stream has an error. */
  readonly forward?: (port: number, signal: AbortSignal) => Promise<Duplex>;
  /** Sends a read or a dry run to the API server that the login reaches. Calls may overlap. */
  readonly api?: (call: ApiCall, options: ApiOptions) => Promise<ApiReply>;
  /** Runs a script that changes nothing, and returns its standard output. Needs one round trip. */
  read(script: string, options: ReadOptions): Promise<string>;
  /**
   * Starts a run and follows it until it ends. Throws `locked` if the host has seen a higher number
   * or another run holds the lock.
   */
  run(request: RunRequest, signal: AbortSignal): AsyncIterable<HostRunEvent>;
  /** Follows a detached run on the host from its first line. The run may be active, or finished and still stored. */
  follow(run: RunName, signal: AbortSignal): AsyncIterable<HostRunEvent>;
  /**
   * Opens a new connection next to the shared one, becomes root, and gives the running script the result
   * (`shell/login-mark.ts`). Throws the error of the login.
   */
  logInAgain(run: RunName, signal: AbortSignal): Promise<void>;
  /**
   * Stores the blob on the host. Continues a partial upload, verifies the digest on the host,
   * and sends nothing that is already there.
   */
  upload(blob: Blob, options: UploadOptions): Promise<void>;
  /** Lets the host share files with other nodes until the run ends, or `unshare` is called. */
  share(request: ShareRequest, signal: AbortSignal): Promise<ShareState>;
  unshare(runId: string, signal: AbortSignal): Promise<void>;
  /** Lets the host download files from another node, and store them like uploaded ones. */
  fetch(request: FetchRequest): Promise<FetchOutcome>;
  /**
   * Runs a script that changes nothing and writes a file to the path in `$KW_OUT`, and sends that file.
   * The file never has a name on the host's disk, so nothing of it stays, however the script or the machine ends.
   */
  download(script: string, options: DownloadOptions): Promise<Download>;
  /**
   * Takes or renews the host's lock for `holder`. Fails if another holder's lock has not expired, unless that holder is
   * the run `over`. Numbers only increase.
   */
  lock(holder: LockHolder, signal: AbortSignal, over?: string): Promise<LockAnswer>;
  unlock(fence: Fence, signal: AbortSignal): Promise<void>;
}
