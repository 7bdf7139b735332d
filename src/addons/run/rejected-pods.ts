import { ENFORCE_LABEL } from '../../facts/workloads/pod-security.ts';
import { below, groupOf, identityOf, objectWords, refOf, textOf, type ApiObject } from '../../model/api-object.ts';
import { CLUSTER_NAMESPACES } from '../../planners/files/api-server.ts';
import type { AddonWork } from '../../planners/planning/addon-work.ts';
import { needsPrivileges } from '../plan/addon-actions.ts';
import type { Rendered } from './addon-status.ts';
import type { ApplyPreview } from './apply-preview.ts';
import { baselineViolations } from './baseline-violations.ts';
import { objectsOf } from './judge-apply.ts';
import { nextEvents } from './lingering-hooks.ts';
import type { ClusterReader } from './rendering.ts';
import { hookEvents } from './sort-objects.ts';

interface Evidence {
  readonly work: readonly AddonWork[];
  readonly dryRuns: ReadonlyMap<string, ApplyPreview>;
  readonly read: ClusterReader | undefined;
}

/**
 * The pods of this plan that a cluster with the default level `baseline` would reject, for people. A dry run does not
 * show them: the API server accepts their workload, and only its controller fails.
 */
export async function rejectedPods(all: readonly Rendered[], evidence: Evidence): Promise<readonly string[]> {
  const applied = evidence.work.flatMap((work) => ('entry' in work ? [work] : []));
  const changing = all.filter(({ inputs }) => applied.some(({ name }) => name === inputs.entry.name));
  const open = new Set([...CLUSTER_NAMESPACES, ...applied.filter(needsPrivileges).map(({ entry }) => entry.namespace)]);
  const coming = changing.flatMap(({ rendering }) => [...objectsOf(rendering), ...rendering.hooks]);
  const isOpen = async (name: string): Promise<boolean> => {
    if (open.has(name)) return true;
    const written = coming.find(({ kind, metadata }) => kind === 'Namespace' && metadata.name === name);
    const live = await evidence.read?.(`/api/v1/namespaces/${encodeURIComponent(name)}`);
    return (levelOf(written) || levelOf(live)) === 'privileged';
  };
  const problems: string[] = [];
  for (const rendered of changing) {
    const { entry } = rendered.inputs;
    for (const { ref, reasons } of violatorsOf(rendered, evidence)) {
      if (await isOpen(ref.namespace)) continue;
      const keys = `privileged: true${namespaceAdvice(ref.namespace, entry.namespace)}`;
      problems.push(
        `${entry.name}: Pod Security rejects the pods of ${objectWords(ref)} (${reasons.join(', ')}). If they need that access, write ${keys} in its entry`,
      );
    }
  }
  return problems;
}

/** The label goes to the namespace of the entry, and opens it for everybody who may create pods there. */
function namespaceAdvice(ofPods: string, ofEntry: string): string {
  if (ofPods === 'default') return ' and a namespace of its own';
  return ofPods === ofEntry ? '' : ` and namespace: ${ofPods}`;
}

const levelOf = (namespace: unknown): string => textOf(below(namespace, 'metadata', 'labels', ENFORCE_LABEL));

interface Violator {
  readonly ref: ReturnType<typeof refOf> & { readonly namespace: string };
  readonly reasons: readonly string[];
}

/** Leaves out workloads that broke the standard before, which `--allow pod-security` has accepted. */
function violatorsOf(rendered: Rendered, { dryRuns }: Evidence): readonly Violator[] {
  const { inputs, record, rendering } = rendered;
  const hooks = rendering.hooks.filter((hook) => hookEvents(hook).some((event) => nextEvents(rendered).test(event)));
  const isAccepted = (object: ApiObject): boolean => {
    const live = dryRuns.get(identityOf(refOf(object)))?.live;
    return record?.digest !== '' && live !== undefined && baselineViolations(podOf(live)).length > 0;
  };
  return [...rendering.others.filter((object) => !isAccepted(object)), ...hooks].flatMap((object) => {
    const reasons = baselineViolations(podOf(object));
    const name = textOf(object.metadata.name) || textOf(below(object, 'metadata', 'generateName'));
    const namespace = textOf(object.metadata.namespace) || inputs.entry.namespace;
    return reasons.length === 0 ? [] : [{ ref: { ...refOf(object), name, namespace }, reasons }];
  });
}

/** The pod, or the template of the pods. Undefined if the object starts none on these nodes. */
function podOf(object: ApiObject): unknown {
  if (!['', 'apps', 'batch'].includes(groupOf(object))) return undefined;
  if (object.kind === 'Pod') return object;
  const spec = below(object, 'spec');
  const template = below(spec, 'template') ?? below(spec, 'jobTemplate', 'spec', 'template');
  const isForWindows = below(template, 'spec', 'nodeSelector', 'kubernetes.io/os') === 'windows';
  return isForWindows || below(spec, 'replicas') === 0 || below(spec, 'suspend') === true ? undefined : template;
}
