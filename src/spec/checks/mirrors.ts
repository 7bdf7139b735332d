import type { SpecFinding } from '../problem.ts';
import type { Check } from './check.ts';

/** containerd takes the path of a mirror as the root of the registry's API. */
export const checkMirrors: Check = ({ spec }) =>
  Object.entries(spec?.registries ?? {}).flatMap(([name, registry]) =>
    (registry?.mirrors ?? []).flatMap((url, index): readonly SpecFinding[] => {
      if (url === undefined || !URL.canParse(url)) return [];
      const { origin, pathname } = new URL(url);
      if (pathname === '/' || pathname.split('/').includes('v2')) return [];
      const path = ['spec', 'registries', name, 'mirrors', index];
      const fix = `write the root of its API, such as ${origin}/v2${pathname}`;
      return [{ code: 'mirror-without-v2', path, message: `the path of the mirror ${url} lacks /v2`, fix }];
    }),
  );
