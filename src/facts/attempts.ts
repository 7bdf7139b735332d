import { sha256 } from '../util/sha256.ts';
import type { NodeFact } from './cluster-facts.ts';

/** What a rolling change is about. A Node records one attempt for each. */
const TOPICS = [
  'machine',
  'kubelet',
  'upgrade',
  'kube-proxy',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'etcd',
  'reboot',
  'os-update',
] as const;
export type Topic = (typeof TOPICS)[number];

/** A rolling change that was started on a node. Its Node has the record until the rollout has ended. */
export interface ChangeAttempt {
  readonly topic: Topic;
  /** The node has passed its checks with the change. */
  readonly hasPassed: boolean;
  /** The marks of the new values. Attempts with a mark in common belong to the same change. */
  readonly to: readonly string[];
  /** The marks of the values that the node had before. A change to these is a revert. */
  readonly from: readonly string[];
}

export const attemptAnnotation = (topic: Topic): string => `kubewright.dev/attempt-${topic}`;

/** A short digest of one setting with its value. */
export const markOf = (subject: string, value: string): string => sha256(`${subject}\n${value}`).slice(0, 8);

/** `begun to=1f0c93ab,77e2d410 from=03c9a1de`. */
export const attemptText = ({ hasPassed, to, from }: ChangeAttempt): string =>
  `${hasPassed ? 'passed' : 'begun'} to=${to.join(',')} from=${from.join(',')}`;

const FORM = /^(begun|passed) to=([0-9a-f,]+) from=([0-9a-f,]*)$/;

/** The node writes these itself, so they count only as statements about that node. */
export function attemptsOn({ annotations }: Pick<NodeFact, 'annotations'>): readonly ChangeAttempt[] {
  return TOPICS.flatMap((topic) => {
    const [, state, to = '', from = ''] = FORM.exec(annotations[attemptAnnotation(topic)] ?? '') ?? [];
    if (state === undefined) return [];
    return [{ topic, hasPassed: state === 'passed', to: to.split(','), from: from.match(/[^,]+/g) ?? [] }];
  });
}

export const isSameChange = (a: Pick<ChangeAttempt, 'topic' | 'to'>, b: Pick<ChangeAttempt, 'topic' | 'to'>): boolean =>
  a.topic === b.topic && a.to.some((mark) => b.to.includes(mark));
