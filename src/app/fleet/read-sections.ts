import { AppError } from '../../errors/app-error.ts';
import { textOfReplies, type ApiRead } from '../../facts/api/api-reads.ts';
import type { ApiReader } from './api-reader.ts';

/** Sends all reads at once. Each gives a section like that of a script, also if it fails. */
export async function readSections(reader: ApiReader, reads: readonly ApiRead[]): Promise<Map<string, string>> {
  const sections = new Map<string, string>();
  const take = async (read: ApiRead): Promise<void> => {
    const answer = await answerTo(read, reader).catch((error: unknown) => {
      if (!(error instanceof AppError) || error.code !== 'remote-failed') throw error;
      return { why: error.message };
    });
    const [text, exit, why] = 'text' in answer ? [answer.text, '0', ''] : ['', '1', answer.why];
    sections.set(read.name, text).set(`${read.name}.exit`, exit).set(`${read.name}.error`, why);
  };
  await Promise.all(reads.map(take));
  return sections;
}

async function answerTo(read: ApiRead, reader: ApiReader): Promise<ReturnType<typeof textOfReplies>> {
  if ('list' in read) return { text: read.print(await reader.list(read.list)) };
  return textOfReplies(read, await Promise.all(read.paths.map((path) => reader.get({ path, accept: read.accept }))));
}
