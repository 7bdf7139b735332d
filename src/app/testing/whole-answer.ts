import type { ApiTopic, Question } from '../../facts/question.ts';
import { encoded } from '../../facts/testing/recorded-answers.ts';
import type { ReadOptions } from '../../hosts/host.ts';
import { ApiReader } from '../fleet/api-reader.ts';
import type { AskedHost } from '../fleet/ask-node.ts';
import { readSections } from '../fleet/read-sections.ts';

/**
 * Like `Host.read`, but the answer also has the sections that the question reads from the API. A test can change them
 * and return them from `read`, because the sections of a script take the place of those from the API.
 */
export async function wholeAnswer(host: AskedHost, script: string, options: ReadOptions): Promise<string> {
  const answer = await host.read(script, options);
  const { reads } = options.topic as Pick<Question<unknown>, 'reads'>;
  if (reads === undefined || host.api === undefined) return answer;
  using reader = new ApiReader(host, { ...options, topic: options.topic as ApiTopic, isLook: true });
  const sections = encoded(Object.fromEntries(await readSections(reader, reads)));
  return JSON.stringify({ ...(JSON.parse(sections) as object), ...(JSON.parse(answer) as object) });
}
