import { PKI_DIR } from '../../facts/kubernetes-paths.ts';
import { command, type Word } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';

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
