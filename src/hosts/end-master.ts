import { connect } from 'node:net';

/** Messages of OpenSSH's control socket (its PROTOCOL.mux). Each is its length, its type and one number. */
const [HELLO, TERMINATE] = [0x00000001, 0x10000005];
const [LENGTH, VERSION, REQUEST_ID] = [8, 4, 1];
const WORDS = [LENGTH, HELLO, VERSION, LENGTH, TERMINATE, REQUEST_ID];

/** The master either answers at once or hangs. */
const DEADLINE_MS = 5000;

/** Ends a shared connection like `ssh -O exit`, without a process for each host. The master may already be gone. */
export function endMaster(socketPath: string): Promise<void> {
  const request = Buffer.alloc(4 * WORDS.length);
  WORDS.forEach((word, index) => request.writeUInt32BE(word, 4 * index));
  const socket = connect(socketPath).resume();
  socket.setTimeout(DEADLINE_MS, () => socket.destroy());
  socket.write(request);
  return new Promise((resolve) => socket.on('error', () => undefined).once('close', () => resolve()));
}
