import { programText } from '../../shell/shell-file.ts';

export const PAGE_READER = `${programText('facts/api/json-tokens.awk')}\n${programText('facts/dependents/page-reader.awk')}`;

/** Each address with its three traces: the characters that it has in base64, at each offset within three bytes. */
export function wantedWords(addresses: readonly string[]): string {
  const traceOf = (address: string, offset: number): string =>
    Buffer.from(' '.repeat(offset) + address)
      .toString('base64')
      .slice(Math.ceil((offset * 4) / 3), Math.floor(((offset + address.length) * 4) / 3));
  return addresses.flatMap((address) => [address, ...[0, 1, 2].map((offset) => traceOf(address, offset))]).join(' ');
}
