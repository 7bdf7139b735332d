import { runProgram } from '../process/run-program.ts';

interface Route {
  readonly dst: string;
}

/** IPv4 ranges that this host has routes to, including its own networks, without the default route. */
export async function hostRanges(): Promise<readonly string[]> {
  const { stdout } = await runProgram('ip', ['-4', '-json', 'route', 'show', 'table', 'all']);
  return rangesOf(JSON.parse(stdout || '[]') as readonly Route[]);
}

/** Ranges in the output of `ip -json route`. A single address becomes a range with 32 bits. */
export function rangesOf(routes: readonly Route[]): readonly string[] {
  const ranges = routes
    .filter((route) => route.dst !== 'default')
    .map((route) => (route.dst.includes('/') ? route.dst : `${route.dst}/32`));
  return [...new Set(ranges)];
}
