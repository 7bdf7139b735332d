import { below, isClaim, isJobOrPod, isWorkload, itemsOf, type ApiObject } from '../../model/api-object.ts';

/** Whether a step waits for the object. Those that wait for a person cannot become ready. */
export function isAwaited(object: ApiObject): boolean {
  const spec = (...keys: readonly string[]): unknown => below(object, 'spec', ...keys);
  const isHeld = spec('paused') === true || spec('suspend') === true || spec('updateStrategy', 'type') === 'OnDelete';
  return (isWorkload(object) || isJobOrPod(object)) && !isHeld;
}

export function hasFailed(live: ApiObject): boolean {
  if (!isJobOrPod(live)) return false;
  const isFailure = (condition: unknown): boolean =>
    below(condition, 'type') === 'Failed' && below(condition, 'status') === 'True';
  return below(live, 'status', 'phase') === 'Failed' || itemsOf(below(live, 'status', 'conditions')).some(isFailure);
}

/** The objects for which Helm's own wait might never end. */
export function stallingHelm(objects: readonly ApiObject[]): readonly ApiObject[] {
  const mounted = new Set(
    objects
      .filter((object) => isAwaited(object) && below(object, 'spec', 'replicas') !== 0)
      .flatMap(({ spec }) => itemsOf(below(spec, 'template', 'spec', 'volumes') ?? below(spec, 'volumes')))
      .map((volume) => below(volume, 'persistentVolumeClaim', 'claimName')),
  );
  return objects.filter((object) => {
    if (isClaim(object)) return !mounted.has(object.metadata.name);
    // Helm itself skips a paused one.
    if (object.kind === 'Deployment') return false;
    const vanishes = below(object, 'spec', 'ttlSecondsAfterFinished') !== undefined;
    return (isWorkload(object) || isJobOrPod(object)) && (vanishes || !isAwaited(object));
  });
}
