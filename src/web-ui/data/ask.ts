import type { Failure, LookLine } from '../../contract/page.ts';
import type { OnProgress } from '../../util/progress.ts';

export type Answer<T> = { readonly value: T } | Failure;

const NO_SERVER: Failure = {
  error: {
    code: 'disconnected',
    message: 'kubewright ui does not answer',
    hint: 'start kubewright ui again, and open the new address',
    details: [],
  },
};

/** Asks the server. The path is relative, so the request has the token of the page. Never throws. */
export async function ask<T>(path: string, onProgress?: OnProgress): Promise<Answer<T>> {
  try {
    const response = await fetch(path);
    if (!response.ok)
      return {
        error: {
          ...NO_SERVER.error,
          ...(response.status === 404 && { code: 'missing', hint: 'load the page again' }),
          message: await response.text(),
        },
      };
    for await (const text of linesOf(response)) {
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

async function* linesOf({ body }: Response): AsyncGenerator<string> {
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  let begun = '';
  for (let next = await reader?.read(); next?.done === false; next = await reader?.read()) {
    const [first = '', ...others] = next.value.split('\n');
    const lines = [`${begun}${first}`, ...others];
    begun = lines.pop() ?? '';
    yield* lines;
  }
}
