import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

/** A port that leads to a server until it is closed. */
export interface Relay {
  readonly port: number;
  close(): void;
}

/** Passes connections on. So a server can disappear at one address and stay at its own. */
export async function startRelay(
  address: string,
  to: { readonly host: string; readonly port: number },
): Promise<Relay> {
  const sockets = new Set<Socket>();
  const server = createServer((incoming) => {
    const outgoing = connect(to);
    for (const socket of [incoming, outgoing]) {
      sockets.add(socket);
      socket.on('error', () => undefined).on('close', () => sockets.delete(socket));
    }
    incoming.pipe(outgoing).pipe(incoming);
  });
  await new Promise<void>((resolve) => server.listen(0, address, resolve));
  return {
    port: (server.address() as AddressInfo).port,
    close: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
