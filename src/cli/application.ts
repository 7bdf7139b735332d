import {
  buildApplication,
  buildRouteMap,
  help,
  version as versionFlag,
  type Application,
  type ApplicationText,
  type Command,
  type RouteMap,
} from '@stricli/core';
import { paintFor } from '../render/paint.ts';
import { commandGroups } from './command-list.ts';
import type { CliContext } from './context.ts';
import { buildCommand } from './help/build-command.ts';
import { describeCommand, type Docs } from './help/describe.ts';

export interface CliIdentity {
  readonly name: string;
  readonly version: string;
  readonly text: ApplicationText;
}

/**
 * Prefers missing and swapped letters over others, because a wrong suggestion is worse than none.
 * `--control-plane` is at distance 6 from `controlPlanes`.
 */
const CLOSE_ENOUGH = { threshold: 6, weights: { insertion: 1, deletion: 2, substitution: 3, transposition: 1 } };

export function buildCli({ name, version, text }: CliIdentity): Application<CliContext> {
  const root = groupedRoutes({
    groups: { ...commandGroups, Tools: { ...commandGroups.Tools, version: versionCommand(name, version) } },
    docs: describeCommand({
      brief: 'builds and maintains highly available Kubernetes clusters on bare metal or VMs',
      text: 'Builds and maintains highly available Kubernetes clusters on bare metal or VMs, over SSH, with upstream kubeadm, from one file.',
      examples: [
        'kubewright init                 write a first cluster file',
        'kubewright plan                 show what apply would do',
        'kubewright apply                do it',
        'kubewright lab up               create machines on this host to try it',
      ],
    }),
  });
  const scanner = {
    caseStyle: 'allow-kebab-for-camel',
    allowArgumentEscapeSequence: true,
    distanceOptions: CLOSE_ENOUGH,
  } as const;
  return buildApplication(
    root,
    { name, localization: { text }, scanner },
    {
      help: help({
        brief: text.briefs.help,
        defaultForRouteMap: true,
        formatting: { caseStyle: 'convert-camel-to-kebab', useAliasInUsageLine: false, onlyRequiredInUsageLine: true },
      }),
      version: versionFlag({ brief: text.briefs.version, info: { currentVersion: version } }),
    },
  );
}

function versionCommand(name: string, version: string): ReturnType<typeof buildCommand<object, []>> {
  return buildCommand<object, []>({
    func: function printVersion(this: CliContext): void {
      this.terminal.stdout.write(`${name} ${version}\n`);
    },
    parameters: {},
    docs: describeCommand({ brief: 'print the version', examples: ['kubewright version'] }),
  });
}

type Routes = Readonly<Record<string, Command<CliContext> | RouteMap<CliContext>>>;

interface Grouped {
  /** By their titles. */
  readonly groups: Readonly<Record<string, Routes>>;
  readonly docs: Docs;
}

/** The top of all commands. stricli's own help lists each command twice, and has no groups. */
function groupedRoutes({ groups, docs }: Grouped): RouteMap<CliContext> {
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
