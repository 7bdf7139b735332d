import { spawn } from 'node:child_process';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import ssh2, { type Connection, type ServerChannel } from 'ssh2';

/**
 * A busy sshd greets late. A slow user directory delays the authentication.
 * PAM and the user's profile delay every session.
 */
export type LoginPart = 'greeting' | 'authentication' | 'session';

/** Does something, after the delay of this part if it has one. */
type After = (part: LoginPart, act: () => void) => void;

export interface SshTestServer {
  readonly port: number;
  /** Connections made so far. */
  readonly connections: () => number;
  /** Connections that are open now. */
  readonly connected: () => number;
  /** Remote commands, as they came. */
  readonly commands: readonly string[];
  /** Addresses to which clients were forwarded, as `host:port`. */
  readonly forwarded: readonly string[];
  /** Cuts every connection, like a dead network. Running commands continue. */
  cut(): void;
  /** Runs this instead of every command, as `command=` in authorized_keys has it. */
  force(command: string): void;
  /** Rejects the key from now on. Open connections continue. */
  rejectLogins(): void;
  /** Drops this number of next connections. */
  refuse(count: number): void;
  /** Drops connections if more than this number are still logging in, like sshd (MaxStartups). */
  limitLogins(count: number): void;
  /** Number of connections dropped for that reason. */
  readonly dropped: () => number;
  /** Delays this part of every later login. */
  delay(part: LoginPart, ms: number): void;
  /** Called with the number of received bytes, so that a test can act during a transfer. */
  onReceived: (bytes: number) => void;
  close(): Promise<void>;
}

export interface SshTestServerOptions {
  /** Private key in OpenSSH's format. */
  readonly hostKey: string;
  /** The only public key that may log in, as in an authorized_keys file. */
  readonly authorizedKey: string;
  /** The `PATH` of a login. */
  readonly path: string;
}

/** A host: an SSH server in this process that really runs the commands, each in its own session like sshd. */
export async function startSshTestServer(options: SshTestServerOptions): Promise<SshTestServer> {
  const sockets = new Set<Socket>();
  const commands: string[] = [];
  const forwarded: string[] = [];
  const state = {
    connections: 0,
    refusals: 0,
    loggingIn: 0,
    mostLogins: Number.POSITIVE_INFINITY,
    dropped: 0,
    forced: undefined as string | undefined,
    isRejecting: false,
  };
  const delays = new Map<LoginPart, number>();
  const after: After = (part, act) =>
    delays.has(part) ? AbortSignal.timeout(delays.get(part)!).addEventListener('abort', act) : act();
  const server = new ssh2.Server({ hostKeys: [options.hostKey] }, (client) => {
    state.connections += 1;
    if (state.isRejecting) return void rejectAll(client);
    accept(client, options, after, (command) => {
      commands.push(command);
      return state.forced ?? command;
    });
    const free = once(() => (state.loggingIn -= 1));
    client.on('ready', free).on('close', free);
    client.on('tcpip', (acceptForward, _reject, { destIP, destPort }) => {
      forwarded.push(`${destIP}:${destPort}`);
      const [channel, onward] = [acceptForward(), connect(destPort, destIP)];
      for (const end of [channel, onward]) end.on('error', () => undefined);
      channel.pipe(onward).pipe(channel);
    });
  });
  const listener = createServer((socket) => {
    if (state.refusals > 0) {
      state.refusals -= 1;
      socket.destroy();
      return;
    }
    if (state.loggingIn >= state.mostLogins) {
      state.dropped += 1;
      socket.destroy();
      return;
    }
    state.loggingIn += 1;
    socket.setNoDelay(true);
    sockets.add(socket.on('error', () => undefined).on('close', () => sockets.delete(socket)));
    after('greeting', () => server.injectSocket(socket.on('data', (data) => handle.onReceived(data.length))));
  });
  await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
  const handle: SshTestServer = {
    port: (listener.address() as AddressInfo).port,
    connections: () => state.connections,
    connected: () => sockets.size,
    commands,
    forwarded,
    cut: () => sockets.forEach((socket) => socket.destroy()),
    force: (command) => void (state.forced = command),
    rejectLogins: () => void (state.isRejecting = true),
    refuse: (count) => void (state.refusals = count),
    limitLogins: (count) => void (state.mostLogins = count),
    dropped: () => state.dropped,
    delay: (part, ms) => void delays.set(part, ms),
    onReceived: () => undefined,
    close: async () => {
      sockets.forEach((socket) => socket.destroy());
      await new Promise<void>((resolve) => listener.close(() => resolve()));
    },
  };
  return handle;
}

const rejectAll = (client: Connection): Connection =>
  client.on('error', () => undefined).on('authentication', (context) => context.reject(['publickey']));

function once(act: () => void): () => void {
  let isDone = false;
  return () => {
    if (!isDone) act();
    isDone = true;
  };
}

/** `ordered` notes a command, and returns the one to run. */
function accept(
  client: Connection,
  options: SshTestServerOptions,
  after: After,
  ordered: (command: string) => string,
): void {
  const allowed = ssh2.utils.parseKey(options.authorizedKey);
  if (allowed instanceof Error) throw allowed;
  client.on('error', () => undefined);
  client.on('authentication', (context) => {
    const known = context.method === 'publickey' && context.key.data.equals(allowed.getPublicSSH());
    if (known && context.signature === undefined) context.accept();
    else if (known && allowed.verify(context.blob!, context.signature!, context.hashAlgo) === true)
      after('authentication', () => context.accept());
    else context.reject(['publickey']);
  });
  client.on('session', (acceptSession) => {
    acceptSession().on('exec', (acceptExec, _reject, { command }) => {
      const channel = acceptExec();
      after('session', () => execute(ordered(command), channel, options.path));
    });
  });
}

function execute(command: string, channel: ServerChannel, path: string): void {
  const child = spawn('/bin/sh', ['-c', command], { env: { PATH: path, SECRET_OF_LOGIN: 'yes' }, detached: true });
  channel.on('error', () => undefined);
  for (const stream of [child.stdin, child.stdout, child.stderr]) stream.on('error', () => undefined);
  channel.pipe(child.stdin);
  child.stdout.pipe(channel, { end: false });
  child.stderr.pipe(channel.stderr, { end: false });
  // Like sshd: a dead connection closes the streams of the command, but does not end it.
  channel.on('close', () => [child.stdin, child.stdout, child.stderr].forEach((stream) => stream.destroy()));
  child.on('close', (code, signal) => {
    if (signal) channel.exit(signal.slice(3), false, '');
    else channel.exit(code ?? 1);
    channel.end();
  });
}
