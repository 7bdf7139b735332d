import { apiClientsRestartedKind } from './actions/api-clients-restarted.ts';
import { casProvenKind } from './actions/cas-proven.ts';
import { adminLoginKind, certificatesWrittenKind } from './actions/certificates-written.ts';
import {
  caRotationEndedKind,
  controlPlaneCasKind,
  newCasKind,
  saKeyRotationEndedKind,
} from './actions/control-plane-cas.ts';
import { kubeletCasKind } from './actions/kubelet-cas.ts';
import { podTokensKind, secretTokensKind, tokensReadKind } from './actions/pod-tokens.ts';
import { podCasKind, publishedCasKind } from './actions/published-cas.ts';
import { controllersRestartedKind, newSaKeyKind, saKeysKind, saKeysProvenKind } from './actions/sa-keys.ts';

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
