import { processKey } from '../../facts/keys.ts';
import { manifestPath, PKI_DIR, type CONTROL_PLANE_COMPONENTS } from '../../facts/kubernetes-paths.ts';
import type { ProcessFact } from '../../facts/machine/machine-facts.ts';
import { command, quote, type Word } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { sha256 } from '../../util/sha256.ts';
import { doneIf, type Kind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { awaitPod, STATIC_POD_SHELL } from '../../shell/component-shell.ts';

/** The process of a static pod has the command that its manifest already has. */
export interface ComponentRunningAction {
  readonly kind: 'component-running';
  readonly component: (typeof CONTROL_PLANE_COMPONENTS)[number];
  readonly command: readonly string[];
}

/**
 * The kubelet reads its manifests every 20 s, and gives the old process 30 s to end. It delays a container that has
 * ended meanwhile by up to 40 s.
 */
const STARTED_SECONDS = 120;

/** Shell for the command of the process that `kw_await_pod` checks, one word a line. */
export const COMMAND_LINES = `tr '\\0' '\\n' < "/proc/$kw_pid/cmdline" 2>/dev/null`;

/** Shell that succeeds if `lines` prints exactly these words. */
export const printsWords = (lines: string, words: readonly string[]): string =>
  `[ "$(${lines} | sha256sum | cut -d' ' -f1)" = ${sha256(words.map((word) => `${word}\n`).join(''))} ]`;

/**
 * Shell that succeeds if that process has this command, and listens. A kubelet that has just started runs the new
 * container next to the old one, and the new one ends because the port is taken.
 */
export const servesWith = (command: readonly string[]): string =>
  `${printsWords(`${COMMAND_LINES} | head -n ${command.length}`, command)} && ss -Hltnp | grep -qF "pid=$kw_pid,"`;

/** A manifest may add `args` to its command. */
export const hasCommand = ({ args }: ProcessFact, command: readonly string[]): boolean =>
  command.every((word, index) => args[index] === word);

export const componentRunningKind: Kind<ComponentRunningAction> = {
  words: ({ component }) =>
    `wait until ${component} runs with the flags of its manifest, because its process has others`,
  effects: { onlyWaits: true },
  details: () => ({}),
  progress: ({ component, command }, reading) =>
    doneIf(
      reading.read(
        processKey(component, (all) => all.some((process) => hasCommand(process, command)), 'match their manifest'),
      ),
    ),
  lasts: () => ({ mostSeconds: STARTED_SECONDS }),
  script: ({ component, command }) => ({
    shell: `${STATIC_POD_SHELL}
${awaitPod(
  component,
  `to run with the flags of ${manifestPath(component)}. The kubelet does not use that file`,
  servesWith(command),
  STARTED_SECONDS,
)} || {
  journalctl -u kubelet --no-pager -o cat -n 500 2>&1 \
| grep -F ${quote(component)} | grep -E '^[EF][0-9]{4}' | tail -n 2 | cut -c 1-500
  exit 1
}`,
  }),
  predict: ({ component, command: args }, view) =>
    withHost(view, ({ processes }) => ({
      processes: [
        ...processes.filter(({ name }) => name !== component),
        { name: component, pid: 0, startTicks: 0, args },
      ],
    })),
};

/** Where a component of a control plane reports that it is ready. */
export interface ComponentHealth<Server extends Word = string> {
  readonly server: Server;
  readonly path: string;
}

/** The health check needs no login, but kubectl without credentials asks for a password. */
const CLIENT = [
  '--client-certificate',
  `${PKI_DIR}/apiserver-kubelet-client.crt`,
  '--client-key',
  `${PKI_DIR}/apiserver-kubelet-client.key`,
];

/** Shell that prints the component's answer. */
export function askComponent({ server, path }: ComponentHealth<Word>): string {
  const words = [
    'kubectl',
    '--kubeconfig',
    '/dev/null',
    ...CLIENT,
    '--insecure-skip-tls-verify',
    timeFlag('--request-timeout', 5),
    '--server',
    server,
    'get',
    '--raw',
    path,
  ];
  return `command ${command(...words)}`;
}

/** Shell that succeeds if the component is ready. */
export function healthShell(health: ComponentHealth<Word>): string {
  return `${askComponent(health)} > /dev/null 2>&1`;
}
