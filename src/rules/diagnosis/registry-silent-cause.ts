import type { CauseRule } from './cause.ts';
import { findWords, type Source } from './text-cause.ts';

const WHY =
  'connection refused|i/o timeout|no route to host|network is unreachable|no such host|connection ' +
  'reset by peer|TLS handshake timeout|context deadline exceeded|server misbehaving';
const SOURCES: readonly Source[] = ['output', 'runtime', 'kubelet'];

/** containerd names an unreachable mirror only when it tries the next host. Its final error is about the last host. */
const MIRROR = new RegExp(`trying next host.*?(${WHY}).*? host="?([^\\s"]+)`);
const REGISTRY = new RegExp(
  `(?:failed to do request|pull image|resolve reference).*?(?:Head|Get) "https?://([^/"]+)/.*?(${WHY})`,
);

export const registrySilentCause: CauseRule = {
  code: 'registry-silent',
  meaning: 'a registry or a mirror from which the node pulls images does not answer',
  remedy: 'start it, or set another one in spec.registries, then run the command again',
  explain: (evidence) => {
    const failed = findWords(evidence, SOURCES, REGISTRY);
    if (failed === undefined) return undefined;
    const mirror = findWords(evidence, ['output', 'runtime'], MIRROR);
    const [host, why] = mirror === undefined ? [failed.words[1], failed.words[2]] : [mirror.words[2], mirror.words[1]];
    const what =
      `${mirror === undefined ? 'registry' : 'registry mirror'} ` + `${host} does not answer ${evidence.node}: ${why}`;
    return {
      what,
      seen: [failed, ...(mirror === undefined ? [] : [mirror])]
        .map(({ line }) => line)
        .filter((line) => !evidence.output.includes(line)),
    };
  },
};
