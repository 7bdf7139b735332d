import type { Topic } from '../question.ts';

/** The topic in the options of `Host.read`, which knows only its id. Throws if the script was not sent as a question. */
export function topicIn({ topic }: { readonly topic?: { readonly id: string } }): Topic {
  if (topic === undefined) throw new Error('a script was sent that is no question. Send a Question with askNode');
  return topic as Topic;
}
