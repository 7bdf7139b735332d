import type { Answer, Failure, LookLine } from '../../contract/page.ts';
import type { OnProgress } from '../../util/progress.ts';

/** The server reads only local files for a quick request, so a longer silence means that it hangs. */
const SILENCE_MS = 5000;

const NO_SERVER: Failure = {
  error: {
    code: 'disconnected',
    message: 'kubewright ui does not answer',
    hint: 'check its terminal. If it has ended, start it again, and open the new address',
    details: [],
  },
};

/** Whether the request has failed, so that the answer says nothing about the cluster. */
export const isLost = (answer: Answer<unknown>): boolean =>
  'error' in answer && answer.error.code === NO_SERVER.error.code;

interface Listener {
  readonly signal: AbortSignal;
  readonly onProgress?: OnProgress;
  readonly onData?: () => void;
}

/** Asks the server. The path is relative, so the request has the token of the page. Never throws. */
export async function ask<T>(path: string, { signal, onProgress, onData }: Listener): Promise<Answer<T>> {
  try {
    const response = await fetch(path, { signal });
    if (!response.ok)
      return {
        error: {
          ...NO_SERVER.error,
          ...(response.status === 404 && { code: 'missing', hint: 'load the page again' }),
          message: await response.text(),
        },
      };
    for await (const text of linesOf(response, onData)) {
      const line = JSON.parse(text) as LookLine<T>;
      if (!('progress' in line)) return line;
      onProgress?.(line.progress);
    }
    return NO_SERVER;
  } catch {
    // Browsers give no reason for a lost connection.
    return NO_SERVER;
  }
}

/** Asks for something that needs no machine. Gives up if the server is silent. */
export async function askQuickly<T>(path: string): Promise<Answer<T>> {
  const stop = new AbortController();
  let timer: number | undefined;
  const wait = (): void => {
    clearTimeout(timer);
    timer = window.setTimeout(() => stop.abort(), SILENCE_MS);
  };
  wait();
  const answer = await ask<T>(path, { signal: stop.signal, onData: wait });
  clearTimeout(timer);
  return answer;
}

async function* linesOf({ body }: Response, onData?: () => void): AsyncGenerator<string> {
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  let begun = '';
  for (let next = await reader?.read(); next?.done === false; next = await reader?.read()) {
    onData?.();
    const [first = '', ...others] = next.value.split('\n');
    const lines = [`${begun}${first}`, ...others];
    begun = lines.pop() ?? '';
    yield* lines;
  }
}
