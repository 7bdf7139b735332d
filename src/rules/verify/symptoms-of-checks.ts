import type { Finding } from '../finding.ts';
import type { Symptom } from '../subjects.ts';
import { hostsSeen } from './evidence/reach-of-hosts.ts';
import type { VerifyInput } from './verify-input.ts';
import { verifyPlaces } from './verify-rules.ts';

type Reported = Pick<Finding, 'code' | 'severity'> & Pick<Symptom, 'node'>;

/** What fails according to the checks of `verify`. A missing answer and a single lost packet are doubtful. */
export function symptomsOfChecks(findings: readonly Reported[], input: VerifyInput): readonly Symptom[] {
  const { probePods = [], answers = {} } = input.podView.state === 'known' ? input.podView.value : {};
  const silent = [
    ...probePods.flatMap(({ node }) => (answers[node]?.state === 'known' ? [] : node)),
    ...hostsSeen(input).flatMap(([, reach]) => [
      ...(reach.silentKubelets ?? []),
      ...(reach.kubeletErrors?.keys() ?? []),
    ]),
  ];
  const doubtful: readonly Symptom[] = [
    ...findings
      .filter(({ severity, code }) => severity === 'warning' && code === 'pod-network')
      .flatMap(verifyPlaces.symptomsOf),
    ...[...new Set(silent)].map((node) => ({ subject: 'kubelet', node }) as const),
  ];
  return [
    ...findings.filter(({ severity }) => severity === 'error').flatMap(verifyPlaces.symptomsOf),
    ...doubtful.map((symptom) => ({ ...symptom, isDoubtful: true }) as const),
  ];
}
