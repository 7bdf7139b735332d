import { buildRouteMap, type Command, type RouteMap } from '@stricli/core';
import { paintFor } from '../../render/paint.ts';
import type { CliContext } from '../context.ts';
import type { Docs } from './describe.ts';

type Routes = Readonly<Record<string, Command<CliContext> | RouteMap<CliContext>>>;

interface Grouped {
  /** By their titles. */
  readonly groups: Readonly<Record<string, Routes>>;
  readonly docs: Docs;
}

/** The top of all commands. stricli's own help lists each command twice, and has no groups. */
export function groupedRoutes({ groups, docs }: Grouped): RouteMap<CliContext> {
  const routes = Object.fromEntries(Object.values(groups).flatMap((group) => Object.entries(group)));
  const width = Math.max(...Object.keys(routes).map((name) => name.length));
  return {
    ...buildRouteMap<string, CliContext>({ routes, docs }),
    formatHelp: ({ prefix, ansiColor, text: { headers } }) => {
      const { bold, underline } = paintFor(ansiColor);
      const usages = ['COMMAND [FLAGS]', '[COMMAND] --help', '--version'].map(
        (words) => `  ${prefix.join(' ')} ${words}`,
      );
      const lists = Object.entries(groups).map(([title, group]) => [
        `${title}:`,
        ...Object.entries(group).map(([name, { brief }]) => `  ${bold(name.padEnd(width))}  ${brief}`),
      ]);
      const sections = [
        [underline(headers.usage), ...usages],
        [docs.fullDescription],
        [underline(headers.commands)],
        ...lists,
      ];
      return `${sections.map((lines) => lines.join('\n')).join('\n\n')}\n`;
    },
  };
}
