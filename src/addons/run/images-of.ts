import { below, isMap, itemsOf, textOf } from '../../model/api-object.ts';
import { fullImageName, isImageName } from '../../model/image-name.ts';
import { compareStrings } from '../../util/canonical-json.ts';
import type { Rendering } from './rendering.ts';

export interface UsedImage {
  /** As `fullImageName` gives it. */
  readonly name: string;
  /** The node asks the registry at every start of the container. */
  readonly isAlwaysPulled: boolean;
}

const CONTAINERS = new Set(['containers', 'initContainers']);

/** The images of all containers in the objects and the hooks, also in custom resources. */
export function usedImages({ others, hooks }: Pick<Rendering, 'others' | 'hooks'>): readonly UsedImage[] {
  const visit = (value: unknown): readonly UsedImage[] =>
    isMap(value)
      ? Object.entries(value).flatMap(([key, inner]) =>
          CONTAINERS.has(key) && Array.isArray(inner) ? inner.flatMap(imageOf) : visit(inner),
        )
      : itemsOf(value).flatMap(visit);
  return visit([...others, ...hooks]);
}

function imageOf(container: unknown): readonly UsedImage[] {
  const written = textOf(below(container, 'image'));
  if (!isImageName(written)) return [];
  const name = fullImageName(written);
  return [
    {
      name,
      isAlwaysPulled:
        (textOf(below(container, 'imagePullPolicy')) || (name.endsWith(':latest') ? 'Always' : '')) === 'Always',
    },
  ];
}

export const sortedNames = (names: readonly string[]): readonly string[] => [...new Set(names)].sort(compareStrings);
