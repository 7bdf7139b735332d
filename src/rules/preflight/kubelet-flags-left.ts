import { familyOf } from '../../catalogue/distributions.ts';
import type { KubeletVariable } from '../../facts/preflight/leftover-facts.ts';
import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';

/** The variable for users. kubewright and kubeadm set the others. */
const FOR_PEOPLE = 'KUBELET_EXTRA_ARGS';

export const kubeletFlagsLeft = defineMachineRule({
  code: 'kubelet-flags-left',
  severity: 'warning',
  grades: 'a flag that the kubelet does not know is an error: it would not start',
  title: 'the node has kubelet flags of its own',
  why: "the kubelet reads them after kubewright's flags, so they override the cluster file",
  fix: 'remove the flags',
  judgeMachine: ({ host: { platform }, preflight: { leftovers } }, { kubeletFlags }) => {
    const environment = familyOf(platform)?.kubeletEnvironment;
    const read = leftovers.kubeletVariables.filter(
      ({ path, name, value }) => isRead(path, environment) && (value !== '' || name !== FOR_PEOPLE),
    );
    const isFatal = (variable: KubeletVariable): boolean =>
      variable.name !== FOR_PEOPLE || unknownFlags(variable, kubeletFlags).length > 0;
    const fixOf = (variables: readonly KubeletVariable[]): string =>
      `remove ${variables.map(({ path, name }) => `${name} from ${path}`).join(', ')}`;
    const fatal = read.filter(isFatal);
    const rest = read.filter((variable) => !isFatal(variable));
    return [
      ...complainOf(
        fatal.map((variable) => `${seen(variable)}${reasonOf(variable, kubeletFlags)}`),
        { severity: 'error', title: 'the kubelet would not start with the flags that the node has', fix: fixOf(fatal) },
      ),
      ...complainOf(rest.map(seen), { fix: fixOf(rest) }),
    ];
  },
});

/** Whether the kubelet will read the file: that of the distribution, or a drop-in that kubewright does not replace. */
const isRead = (path: string, environment: string | undefined): boolean =>
  path === environment || (path.endsWith('.conf') && !/\/(10-kubeadm|20-kubewright-proxy)\.conf$/.test(path));

const seen = ({ path, name, value }: KubeletVariable): string => `${path}: ${name}=${value}`;

function unknownFlags({ value }: KubeletVariable, flags: readonly string[]): readonly string[] {
  const given = value.split(/\s+/).flatMap((word) => /^--?([A-Za-z][\w-]*)/.exec(word)?.[1] ?? []);
  // Skip short forms of one letter, such as -v for --v.
  return given.filter((flag) => !flags.includes(flag) && flag.length > 1).map((flag) => `--${flag}`);
}

function reasonOf(variable: KubeletVariable, flags: readonly string[]): string {
  const unknown = unknownFlags(variable, flags);
  if (unknown.length > 0) return `: this kubelet has no flag ${unknown.join(', ')}`;
  return ': it replaces the flags of kubeadm and kubewright';
}
