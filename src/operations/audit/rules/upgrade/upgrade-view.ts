import type { Observed } from '../../../../facts/observed.ts';
import type { ApiUse } from '../../../../facts/upgrade/upgrade-facts.ts';
import type { NodeVerdict } from '../../../../facts/workloads/judge-maintenance.ts';
import type { AuditView } from '../audit-view.ts';
import type { Finding } from '../../../../rules/finding.ts';
import { defineRule } from '../../../../rules/rule.ts';
import type { FoundAgent } from '../../../../model/network-agent.ts';

/** The answer of an adoption's check. `kept`: the cluster needs no adoption. */
export type Adoptability = 'kept' | readonly Pick<Finding, 'code' | 'severity' | 'title' | 'evidence' | 'fix'>[];

/** Input of the rules of `audit --upgrade`. */
export interface UpgradeView {
  readonly audit: AuditView;
  /** Releases, without a leading `v`. */
  readonly from: string;
  readonly to: string;
  /** For a drain of one node after another. */
  readonly drains: Observed<readonly NodeVerdict[]>;
  /** By control plane. Empty for a patch release, which removes no API. */
  readonly apiUse: Readonly<Record<string, Observed<ApiUse>>>;
  readonly agents: Observed<readonly FoundAgent[]>;
  /** The answer of the new programs, one line for each feature gate. */
  readonly rejectedGates: Observed<readonly string[]>;
  readonly adoption: Observed<Adoptability>;
}

export const defineUpgradeRule = defineRule<UpgradeView>;
