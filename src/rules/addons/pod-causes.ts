import type { ClusterWarning, EndedContainer } from '../../facts/diagnosis/trouble-facts.ts';
import type { CauseRule, Explanation, FailureEvidence } from '../diagnosis/cause.ts';
import { wordsOf } from '../machine/machine-causes.ts';
import { findWords, type Source } from '../diagnosis/text-causes.ts';

const WHY =
  'connection refused|i/o timeout|no route to host|network is unreachable|no such host|connection reset by peer|TLS handshake timeout|context deadline exceeded|server misbehaving';
const SOURCES: readonly Source[] = ['output', 'runtime', 'kubelet'];

/** containerd names an unreachable mirror only when it tries the next host. Its final error is about the last host. */
const MIRROR = new RegExp(`trying next host.*?(${WHY}).*? host="?([^\\s"]+)`);
const REGISTRY = new RegExp(
  `(?:failed to do request|pull image|resolve reference).*?(?:Head|Get) "https?://([^/"]+)/.*?(${WHY})`,
);

export const registrySilentCause: CauseRule = {
  code: 'registry-silent',
  meaning: 'a registry or a mirror from which the node pulls images does not answer',
  remedy: 'start it, or set another one in spec.registries, then run the command again',
  explain: (evidence) => {
    const failed = findWords(evidence, SOURCES, REGISTRY);
    if (failed === undefined) return undefined;
    const mirror = findWords(evidence, ['output', 'runtime'], MIRROR);
    const [host, why] = mirror === undefined ? [failed.words[1], failed.words[2]] : [mirror.words[2], mirror.words[1]];
    const what =
      `${mirror === undefined ? 'registry' : 'registry mirror'} ` + `${host} does not answer ${evidence.node}: ${why}`;
    return {
      what,
      seen: [failed, ...(mirror === undefined ? [] : [mirror])]
        .map(({ line }) => line)
        .filter((line) => !evidence.output.includes(line)),
    };
  },
};

const REDIRECT = /destination policy: \w+ \\*"(https?:\/\/[^/"\\]+)/;

/** Since containerd 2.3.9 (its docs/destination-policy.md). */
export const redirectDeniedCause: CauseRule = {
  code: 'redirect-denied',
  meaning: 'containerd does not follow a registry from HTTPS to HTTP, or into a private network',
  remedy:
    "correct the registry's redirect, or set enforce_destination_policy = false under [plugins.'io.containerd.transfer.v1.local'] in spec.containerd.config, then run the command again",
  explain: (evidence) => {
    const found = findWords(evidence, SOURCES, REDIRECT);
    return (
      found && {
        what: `containerd on ${evidence.node} does not follow a registry to ${found.words[1]}`,
        seen: evidence.output.includes(found.line) ? [] : [found.line],
      }
    );
  },
};

const LIST_WEBHOOKS = 'kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations';

/** Error texts of the API server for each kind of rejection. */
const REJECTIONS: readonly {
  readonly pattern: RegExp;
  readonly say: (who: string, why: string) => string;
  readonly remedy: string;
}[] = [
  {
    pattern: /failed calling webhook "([^"]+)":\s*(.*)/,
    say: (who, why) => `webhook ${who} does not answer, so the API server rejects %: ${lastPart(why)}`,
    remedy: `repair the service of the webhook, or delete its configuration (${LIST_WEBHOOKS}), then run the command again`,
  },
  {
    pattern: /admission webhook "([^"]+)" denied the request:?\s*(.*)/,
    say: (who, why) => `webhook ${who} rejects %: ${why}`,
    remedy: `exempt the namespace from the webhook (${LIST_WEBHOOKS}), then run the command again`,
  },
  {
    pattern: /exceeded quota: ([^,]+),?\s*(.*)/,
    say: (who, why) => `quota ${who} rejects %: ${why}`,
    remedy: 'raise the quota (kubectl get resourcequotas -A), then run the command again',
  },
  {
    pattern: /violates (PodSecurity "[^"]+"):?\s*(.*)/,
    say: (who, why) => `${who} rejects %: ${why}`,
    remedy:
      'if the pods need that access, write privileged: true in the entry of their add-on, or give their namespace the label pod-security.kubernetes.io/enforce=privileged. Then run the command again',
  },
];

export const podsRejectedCause: CauseRule = {
  code: 'pods-rejected',
  meaning: 'a webhook, a quota or a policy of the cluster rejects pods or other objects',
  remedy: 'change what rejects them, then run the command again',
  explain: (evidence) => explainWarnings(evidence) ?? explainOutput(evidence),
};

/** Explains why the control plane could not create the pods of a workload. */
function explainWarnings({ facts }: FailureEvidence): Explanation | undefined {
  const failed = facts.warnings.filter(({ reason }) => reason.startsWith('FailedCreate')).toReversed();
  for (const warning of failed) {
    const explained = rejectionIn(warning.message, `the pods of ${warning.object}`);
    if (explained !== undefined) return { ...explained, seen: [shown(warning)] };
  }
  return undefined;
}

/** Explains why the step itself could not create an object. */
function explainOutput({ output }: FailureEvidence): Explanation | undefined {
  for (const line of output.toReversed()) {
    const explained = rejectionIn(line, 'what kubewright applies');
    if (explained !== undefined) return explained;
  }
  return undefined;
}

function rejectionIn(text: string, rejected: string): Explanation | undefined {
  for (const { pattern, say, remedy } of REJECTIONS) {
    const [, who, why = ''] = pattern.exec(text) ?? [];
    if (who !== undefined) return { what: say(who, why).replace('%', () => rejected), remedy };
  }
  return undefined;
}

/** Go errors start with the operation and end with the reason. */
function lastPart(why: string): string {
  return /(?:service "[^"]+" not found|no endpoints available for service "[^"]+"|[^:]+)$/.exec(why)?.[0].trim() ?? why;
}

function shown({ object, reason, message }: ClusterWarning): string {
  return `${object}: ${reason}: ${message}`;
}

const HELD = /^timed out waiting for: (the finalizer \S+ of (\w+) ([\w.:-]+))/;

export const finalizerStaysCause: CauseRule = {
  code: 'finalizer-stays',
  meaning: 'a finalizer keeps an object that the run has deleted',
  remedy:
    'start its controller. If that software is gone, remove the finalizer with kubectl edit. Then run the command again',
  explain: (evidence) => {
    const [, held, kind, name] = findWords(evidence, ['output'], HELD)?.words ?? [];
    if (held === undefined) return undefined;
    const patch = `kubectl patch node ${name} --type=merge -p '{"metadata":{"finalizers":null}}'`;
    return {
      what: `no controller has removed ${held}`,
      ...(kind === 'Node' && {
        remedy: `start its controller. If that software is gone, run ${patch}. Then run the command again`,
      }),
    };
  },
};

const COMPONENTS = [
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kube-flannel',
  'kube-proxy',
  'install-cni',
  'install-cni-plugin',
  'coredns',
  'metrics-server',
];
/** Exit code after SIGKILL: 128 + 9. */
const KILLED = 137;
const TELLS = /fatal|panic|error|failed|invalid|unknown/i;

/** The kubelet also kills the containers of a deleted pod, so the signal alone shows no fault. */
const hasFailed = ({ exitCode, reason }: EndedContainer): boolean =>
  reason === 'OOMKilled' || (exitCode !== 0 && exitCode !== KILLED);

/** Components that others need come first: an API server ends if its etcd does. */
const firstOf = (ended: readonly EndedContainer[]): EndedContainer | undefined =>
  COMPONENTS.flatMap((name) => ended.filter((container) => container.name === name && hasFailed(container)))[0];

export const containerEndsCause: CauseRule = {
  code: 'container-ends',
  meaning: 'a component of Kubernetes stops right after its start',
  remedy: 'fix the problem in its last log lines, then run the command again',
  explain: ({ node, facts: { ended } }) => {
    const container = firstOf(ended);
    if (container === undefined) return undefined;
    const { name, exitCode, reason, log } = container;
    if (reason === 'OOMKilled')
      return {
        what: `${name} on ${node} was killed: the node has too little memory`,
        remedy: 'give the node more memory, then run the command again',
        seen: log,
      };
    const last = log.findLast((line) => TELLS.test(line)) ?? log.at(-1);
    return {
      what: `${name} on ${node} ends with exit code ${exitCode}${last === undefined ? '' : `: ${wordsOf(last)}`}`,
      seen: log,
    };
  },
};

export const podsUnscheduledCause: CauseRule = {
  code: 'pods-unscheduled',
  meaning: 'no node accepts a pod that the cluster needs',
  remedy: 'add a node, or change taints and requests so that one fits, then run the command again',
  explain: ({ output, facts: { warnings } }) => {
    const warning = warnings.findLast(
      ({ reason, object }) =>
        reason === 'FailedScheduling' && output.some((line) => line.includes(object.replace('Pod/', ''))),
    );
    return warning && { what: `${warning.object.replace('Pod/', 'pod ')} has no node: ${warning.message}` };
  },
};
