import { tokensAbsentKind } from './actions/tokens-absent.ts';
import { workloadVariablesAbsentKind } from './actions/workload-variables-absent.ts';

export const auditKinds = {
  'tokens-absent': tokensAbsentKind,
  'workload-variables-absent': workloadVariablesAbsentKind,
};
