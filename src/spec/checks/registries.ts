import type { SpecFinding } from '../problem.ts';
import type { Check } from './check.ts';

export const checkUnverifiedMirrors: Check = ({ spec }) =>
  Object.entries(spec?.registries ?? {}).flatMap(([name, registry]) =>
    (registry?.unverifiedMirrors ?? []).flatMap((url, index): readonly SpecFinding[] => {
      if (url === undefined || registry?.mirrors?.includes(url) === true) return [];
      const path = ['spec', 'registries', name, 'unverifiedMirrors', index];
      return [{ code: 'mirror-not-listed', path, message: `${url} is not a mirror of ${name}` }];
    }),
  );
