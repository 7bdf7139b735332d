import { AppError } from '../../errors/app-error.ts';
import { certificateDigests, compareVotes, type AuthorityVote } from '../../facts/decisions/authority-votes.ts';
import { splitWords } from '../../rules/evidence/control-plane-doubts.ts';

/** The answer of a control plane: its name, and the CA in base64. */
interface Answer {
  readonly node: string;
  readonly entries: { readonly cluster: Readonly<Record<'certificate-authority-data', string>> };
}

/**
 * The first kubeconfig whose CA more than half of the control planes have. If there is none, the CA of most answers
 * decides after all have answered. Throws `refused` if the answers are tied, and an `AggregateError` if none came.
 */
export function firstAgreed<A extends Answer>(asked: readonly Promise<A>[]): Promise<A> {
  const answers: A[] = [];
  return new Promise((resolve, reject) => {
    const heard = asked.map(async (each) => {
      answers.push(await each);
      const [found, ...others] = agreedAmong(answers);
      if (found !== undefined && others.length + 1 > asked.length / 2) resolve(found);
    });
    const decide = async (): Promise<A> => {
      await Promise.allSettled(heard);
      const [found] = agreedAmong(answers);
      if (found === undefined && answers.length > 0) throw disagreement(answers);
      return found ?? Promise.any(asked);
    };
    decide().then(resolve, reject);
  });
}

function votesOf(answers: readonly Answer[]): readonly AuthorityVote[] {
  return answers.map(({ node, entries }) => {
    const data = entries.cluster['certificate-authority-data'];
    const digests = certificateDigests(Buffer.from(data, 'base64').toString('utf8'));
    return { name: node, certificates: digests.size === 0 ? new Set([data]) : digests };
  });
}

function agreedAmong<A extends Answer>(answers: readonly A[]): readonly A[] {
  const { agreed } = compareVotes(votesOf(answers));
  return answers.filter(({ node }) => agreed.includes(node));
}

function disagreement(answers: readonly Answer[]): AppError {
  return new AppError('refused', splitWords(compareVotes(votesOf(answers)).split), {
    hint: 'compare the CA with that of a worker, and find out who changed the one that differs',
  });
}
