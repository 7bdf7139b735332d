import { AppError } from '../../errors/app-error.ts';
import type { SetGate } from '../../model/feature-gates.ts';
import { askProgram, complaintIn, whyInvalid, type AskedProgram, type ReleasePrograms } from './release-programs.ts';

const INVENTED = 'KubewrightInventedThisGate';
const NEEDS_OTHERS = 'depends on features that are disabled';

/** The kubelet and kube-proxy print their version before they read gates. They have those of the controller manager. */
const judgeOf = (program: SetGate['program']): AskedProgram =>
  program === 'kubelet' || program === 'kube-proxy' ? 'kube-controller-manager' : program;

/**
 * One line for each gate with which a program would not start, because it is gone or locked to the other value.
 * `--help` omits gates that are stable, so each one is tried.
 * Throws `program-failed` if a program does not judge gates.
 */
export async function rejectedGates(programs: ReleasePrograms, gates: readonly SetGate[]): Promise<readonly string[]> {
  const answers = new Map<string, string | undefined>();
  const ask = async (set: SetGate): Promise<string | undefined> => {
    const key = JSON.stringify([judgeOf(set.program), set.gate, set.emulated]);
    if (!answers.has(key)) answers.set(key, await whyRejected(programs, set));
    return answers.get(key);
  };
  /** A gate can need another one, which the cluster sets too. */
  const askTogether = async (set: SetGate): Promise<string | undefined> => {
    const together = new Set<string>();
    for (const other of gates)
      if (other.program === set.program && other.emulated === set.emulated && other.gate !== set.gate)
        if ((await ask(other))?.includes(NEEDS_OTHERS) !== false) together.add(other.gate);
    return ask({ ...set, gate: [...together, set.gate].join() });
  };
  const lines = new Set<string>();
  for (const set of gates) {
    const control = await ask({ program: set.program, gate: `${INVENTED}=true` });
    if (control?.includes(INVENTED) !== true)
      throw new AppError(
        'program-failed',
        `${judgeOf(set.program)} ${programs.kubernetes} does not say which feature gates it has`,
        {
          details: control === undefined ? [] : [control],
        },
      );
    const alone = await ask(set);
    const why = alone?.includes(NEEDS_OTHERS) === true ? await askTogether(set) : alone;
    if (why !== undefined) lines.add(`${set.program} has the feature gate ${set.gate}: ${why}`);
  }
  return [...lines];
}

async function whyRejected(
  programs: ReleasePrograms,
  { program, gate, emulated }: SetGate,
): Promise<string | undefined> {
  const [name = '', value] = gate.split('=');
  if (program === 'kubeadm') return whyInvalid(programs, { featureGates: { [name]: value === 'true' } });
  const flags = [`--feature-gates=${gate}`, ...(emulated === undefined ? [] : [`--emulated-version=${emulated}`])];
  return complaintIn(await askProgram(programs, judgeOf(program), [...flags, '--version']));
}
