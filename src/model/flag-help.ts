/** One flag in a program's `--help`. */
export interface HelpedFlag {
  readonly name: string;
  readonly help: string;
}

const FLAG_LINE = /^ {1,8}(?:etcd (?:-h \| )?|-\w, )?--(?<name>[a-zA-Z][\w.-]*)(?<rest>(?:\s.*)?)$/;
/** Sentences that the kubelet and kube-scheduler repeat for many flags. They say nothing about the flag itself. */
const BOILERPLATE = [/\(?DEPRECATED: .*/g, /This parameter is ignored if a config file is specified.*/g];
const ADDRESS = /\b(addr(ess(es)?)?|ips?|cidrs?|interfaces?|listen(ing)?|bind|urls?|uri|endpoints?)\b/i;
const HOST = /\b(hosts?|host ?names?)\b/i;
const PATH = new RegExp(
  String.raw`\b(paths?|file ?names?|files?|dirs?|director(y|ies)|sockets?|` +
    String.raw`kubeconfig|manifests?|ca ?file|cert ?file|key ?file)\b`,
  'i',
);
const IDENTITY = /\b(identit(y|ies)|identif(y|ies|iers?|ication)|unique|certs?|certificates?)\b/i;

/** The flags in a help text of Kubernetes' programs or of etcd. The two layouts place the help differently. */
export function flagsOfHelp(helpText: string): readonly HelpedFlag[] {
  const flags: { name: string; lines: string[] }[] = [];
  for (const line of helpText.split('\n')) {
    const { name, rest } = FLAG_LINE.exec(line)?.groups ?? {};
    if (name !== undefined) flags.push({ name, lines: [rest ?? ''] });
    else if (line.startsWith(' ')) flags.at(-1)?.lines.push(line);
  }
  return flags.map(({ name, lines }) => ({ name, help: ownWords(lines.join(' ')) }));
}

function ownWords(help: string): string {
  return BOILERPLATE.reduce((text, pattern) => text.replace(pattern, ''), help.replace(/\s+/g, ' ')).trim();
}

/** Whether the name or help of a flag suggests a value of one node. The table must then classify the flag. */
export function speaksOfOneMachine({ name, help }: HelpedFlag): boolean {
  const words = `${name.replaceAll('-', ' ')} ${help}`;
  return [ADDRESS, HOST, PATH, IDENTITY].some((pattern) => pattern.test(words));
}
