import { RESTORE_KEY } from '../../../../facts/restore-gate.ts';
import type { Requirement } from '../../../../facts/workloads/workload-facts.ts';
import { fieldBytes, mapIn, messageIn, messagesAt, textAt, withEach, type Message } from './protobuf.ts';

/** Numbers of fields (generated.proto of admissionregistration/v1 and meta/v1). */
const ENVELOPE = { raw: 2 } as const;
const CONFIGURATION = { webhooks: 2 } as const;
const WEBHOOK = { name: 1, client: 2, rules: 3, failurePolicy: 4, namespaceSelector: 5 } as const;
const OF_KIND = {
  mutatingwebhookconfigurations: { shown: 'MutatingWebhookConfiguration', objectSelector: 11, conditions: 12 },
  validatingwebhookconfigurations: { shown: 'ValidatingWebhookConfiguration', objectSelector: 10, conditions: 11 },
} as const;
const CLIENT = { service: 1 } as const;
const SERVICE = { namespace: 1, name: 2 } as const;
const RULE = { operations: 1, rule: 2, groups: 1, resources: 3 } as const;
const CONDITION = { name: 1, expression: 2 } as const;
const SELECTOR = { matchLabels: 1, matchExpressions: 2 } as const;
const REQUIREMENT = { key: 1, operator: 2, values: 3 } as const;

type ConfigurationKind = keyof typeof OF_KIND;

export const isConfigurationKind = (kind: string): kind is ConfigurationKind => Object.hasOwn(OF_KIND, kind);

/** A MutatingWebhookConfiguration or ValidatingWebhookConfiguration in a snapshot. */
export interface BackupConfiguration {
  /** As in its key in etcd. */
  readonly kind: ConfigurationKind;
  readonly name: string;
  /** The object in its envelope. Empty if it is encrypted. */
  readonly envelope: Buffer;
}

interface Selector {
  readonly matchLabels: Readonly<Record<string, string>>;
  readonly matchExpressions: readonly Requirement[];
}

export interface BackupWebhook {
  readonly name: string;
  /** `Kind/name`. */
  readonly configuration: string;
  /** Undefined if it has a URL. */
  readonly service: { readonly namespace: string; readonly name: string } | undefined;
  readonly seesNewPods: boolean;
  /** It fails closed for objects of the core API, such as Nodes, Namespaces or Secrets. */
  readonly blocksCore: boolean;
  readonly selectors: { readonly namespaceSelector: Selector; readonly objectSelector: Selector };
}

export function webhooksIn({ kind, name, envelope }: BackupConfiguration): readonly BackupWebhook[] {
  return messagesAt(messageIn(envelope), ENVELOPE.raw, CONFIGURATION.webhooks).map((webhook) => {
    const [service] = messagesAt(webhook, WEBHOOK.client, CLIENT.service);
    const rules = messagesAt(webhook, WEBHOOK.rules).map(ruleIn);
    const ofCore = rules.filter(({ groups }) => hasAny(groups, '', '*'));
    return {
      name: textAt(webhook, WEBHOOK.name),
      configuration: `${OF_KIND[kind].shown}/${name}`,
      service: service && { namespace: textAt(service, SERVICE.namespace), name: textAt(service, SERVICE.name) },
      seesNewPods: ofCore.some(
        ({ operations, resources }) =>
          hasAny(operations, 'CREATE', '*') && hasAny(resources, 'pods', 'pods/*', '*', '*/*'),
      ),
      blocksCore: ofCore.length > 0 && textAt(webhook, WEBHOOK.failurePolicy) !== 'Ignore',
      selectors: {
        namespaceSelector: selectorAt(webhook, WEBHOOK.namespaceSelector),
        objectSelector: selectorAt(webhook, OF_KIND[kind].objectSelector),
      },
    };
  });
}

const hasAny = (list: readonly string[], ...words: readonly string[]): boolean =>
  words.some((word) => list.includes(word));

function ruleIn(message: Message): Readonly<Record<'operations' | 'groups' | 'resources', readonly string[]>> {
  const [rule] = messagesAt(message, RULE.rule);
  return {
    operations: (message.get(RULE.operations) ?? []).map(String),
    groups: (rule?.get(RULE.groups) ?? []).map(String),
    resources: (rule?.get(RULE.resources) ?? []).map(String),
  };
}

function selectorAt(webhook: Message, field: number): Selector {
  const [selector = new Map()] = messagesAt(webhook, field);
  return {
    matchLabels: mapIn(selector, SELECTOR.matchLabels),
    matchExpressions: messagesAt(selector, SELECTOR.matchExpressions).map(requirementIn),
  };
}

/** Selectors of labels and of nodes have the same fields here. */
export const requirementIn = (message: Message): Requirement => ({
  key: textAt(message, REQUIREMENT.key),
  operator: textAt(message, REQUIREMENT.operator),
  values: (message.get(REQUIREMENT.values) ?? []).map(String),
});

/** The envelope with the restore's matchCondition on each webhook. A backup may have that of an unfinished restore. */
export function withCondition({ kind, envelope }: BackupConfiguration, expression: string): Buffer {
  const { conditions } = OF_KIND[kind];
  const own = Buffer.concat([fieldBytes(CONDITION.name, RESTORE_KEY), fieldBytes(CONDITION.expression, expression)]);
  const ofOthers = (condition: Buffer): Buffer | undefined =>
    textAt(messageIn(condition), CONDITION.name) === RESTORE_KEY ? undefined : condition;
  const edit = (webhook: Buffer): Buffer =>
    Buffer.concat([withEach(webhook, conditions, ofOthers), fieldBytes(conditions, own)]);
  return withEach(envelope, ENVELOPE.raw, (object) => withEach(object, CONFIGURATION.webhooks, edit));
}
