import { adminLoginKind } from './actions/admin-login.ts';
import { apiClientsRestartedKind } from './actions/api-clients-restarted.ts';
import { caRotationEndedKind, saKeyRotationEndedKind } from './actions/ca-rotation-ended.ts';
import { casProvenKind } from './actions/cas-proven.ts';
import { controlPlaneCasKind } from './actions/control-plane-cas.ts';
import { kubeletCasKind } from './actions/kubelet-cas.ts';
import { newCasKind } from './actions/new-cas.ts';
import { podCasKind } from './actions/pod-cas.ts';
import { podTokensKind, secretTokensKind, tokensReadKind } from './actions/pod-tokens.ts';
import { controllersRestartedKind, newSaKeyKind, saKeysKind } from './actions/sa-keys.ts';
import { saKeysProvenKind } from './actions/sa-keys-proven.ts';
import { publishedCasKind } from './actions/published-cas.ts';
import { certificatesWrittenKind } from './actions/certificates-written.ts';

export const keysKinds = {
  'admin-login': adminLoginKind,
  'api-clients-restarted': apiClientsRestartedKind,
  'ca-rotation-ended': caRotationEndedKind,
  'cas-proven': casProvenKind,
  'certificates-written': certificatesWrittenKind,
  'control-plane-cas': controlPlaneCasKind,
  'controllers-restarted': controllersRestartedKind,
  'kubelet-cas': kubeletCasKind,
  'new-cas': newCasKind,
  'new-sa-key': newSaKeyKind,
  'pod-cas': podCasKind,
  'pod-tokens': podTokensKind,
  'published-cas': publishedCasKind,
  'sa-key-rotation-ended': saKeyRotationEndedKind,
  'sa-keys-proven': saKeysProvenKind,
  'sa-keys': saKeysKind,
  'secret-tokens': secretTokensKind,
  'tokens-read': tokensReadKind,
};
