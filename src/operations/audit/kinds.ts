import { tokensAbsentKind, workloadVariablesAbsentKind } from './actions/leftovers-absent.ts';

export const auditKinds = {
  'tokens-absent': tokensAbsentKind,
  'workload-variables-absent': workloadVariablesAbsentKind,
};
