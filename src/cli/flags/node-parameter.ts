import { proposeNodeNames } from '../completion/proposals.ts';

export const nodeParameter = {
  parse: String,
  proposeCompletions: proposeNodeNames,
  placeholder: 'NODE',
  brief: 'node in the cluster file',
} as const;
