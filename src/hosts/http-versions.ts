import { connect, constants } from 'node:http2';
import type { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import type { HttpRequest } from '../shell/api-call.ts';

export interface HttpResponse {
  readonly status: number;
  readonly encoding: string | undefined;
  /** All values of the header, with commas between them. */
  readonly warning: string | undefined;
  readonly body: Readable;
  /** Ask at the end of the body. One that was reset ends too. */
  readonly isWhole: () => boolean;
}

/** A client on one socket. It destroys the socket when it can send no more. */
export interface HttpClient {
  /** False as soon as the server has announced the end. Open requests may still get their answers. */
  readonly isOpen: () => boolean;
  /** Returns the function that ends the request. */
  readonly send: (request: HttpRequest, onResponse: (response: HttpResponse) => void, onCut: () => void) => () => void;
}

/** With the user agent of a browser or of curl, the API server would indent its answers. */
const HEADERS = { 'user-agent': 'kubewright', 'accept-encoding': 'gzip' };
/** Bytes that the server may send ahead. With the default of 64 KiB, a distant workstation would mostly wait. */
const WINDOW_BYTES = 4 * 1024 ** 2;
/** For the bodies of dry runs that are on their way. */
const SESSION_MEGABYTES = 128;
/** As much as the API server takes. A selector may name thousands of nodes. */
const HEADER_BYTES = 1024 ** 2;

export function http2Client(socket: Socket): HttpClient {
  const session = connect('https://kubernetes', {
    createConnection: () => socket,
    settings: { initialWindowSize: WINDOW_BYTES, enablePush: false },
    maxSessionMemory: SESSION_MEGABYTES,
    maxSendHeaderBlockLength: HEADER_BYTES,
  });
  session.once('connect', () => session.destroyed || session.setLocalWindowSize(WINDOW_BYTES));
  // Each open request fails too, and reports it.
  session.on('error', () => socket.destroy());
  return {
    isOpen: () => !session.closed && !session.destroyed,
    send: ({ method, path, headers, body }, onResponse, onCut) => {
      const all = { ':method': method, ':path': path, ...HEADERS, ...headers };
      const stream = session.request(all, { endStream: body === undefined });
      const isWhole = (): boolean => !stream.rstCode;
      let hasResponse = false;
      stream.on('error', onCut).once('close', () => (hasResponse && isWhole()) || onCut());
      stream.once('response', (said) => {
        hasResponse = true;
        const { ':status': status = 0, 'content-encoding': encoding, warning } = said;
        onResponse({ status, encoding, warning, body: stream, isWhole });
      });
      if (body !== undefined) stream.end(JSON.stringify(body));
      return () => {
        stream.close(constants.NGHTTP2_CANCEL);
        stream.destroy();
      };
    },
  };
}

/** For an API server with `--disable-http2-serving`. The requests follow one another. */
export function http1Client(socket: Socket): HttpClient {
  // An import would read all exports, and so load Node's client for `fetch` at the start of every command.
  const { Agent, request: requestOverHttp1 } = process.getBuiltinModule('node:http');
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  agent.createConnection = (_options, done) => {
    if (socket.writable) return socket;
    done?.(new Error('the connection has ended'), socket);
    return undefined;
  };
  return {
    isOpen: () => socket.writable,
    send: ({ method, path, headers, body }, onResponse, onCut) => {
      const text = body === undefined ? '' : JSON.stringify(body);
      const all = { ...HEADERS, ...headers, 'content-length': Buffer.byteLength(text) };
      let isComplete = (): boolean => false;
      const request = requestOverHttp1({ agent, host: 'kubernetes', method, path, headers: all }, (response) => {
        isComplete = () => response.complete;
        const [status, { 'content-encoding': encoding, warning }] = [response.statusCode ?? 0, response.headers];
        onResponse({ status, encoding, warning, body: response.on('error', onCut), isWhole: isComplete });
      });
      request.on('error', onCut).end(text);
      return () => void (isComplete() || request.destroy());
    },
  };
}
