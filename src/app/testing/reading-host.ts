import type { Topic } from '../../facts/question.ts';
import { topicIn } from '../../facts/testing/topic-in.ts';
import type { Host } from '../../hosts/host.ts';

const refuse = (): never => {
  throw new Error('this host only answers questions');
};

/** A host that answers read scripts with a function. Everything else throws. */
export function readingHost(name: string, answer: (script: string, topic: Topic) => string): Host {
  return {
    target: { name, address: '127.0.0.1', user: 'root' },
    traffic: () => ({ roundTrips: 0, bytesSent: 0, bytesReceived: 0 }),
    read: (script, options) => Promise.resolve().then(() => answer(script, topicIn(options))),
    run: refuse,
    logInAgain: refuse,
    follow: refuse,
    upload: refuse,
    share: refuse,
    unshare: refuse,
    fetch: refuse,
    download: refuse,
    lock: refuse,
    unlock: refuse,
  };
}
