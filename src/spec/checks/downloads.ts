import type { SpecFinding } from '../problem.ts';
import type { Check } from './check.ts';

/** A mirror is useful only if machines download files themselves. */
export const checkDistribution: Check = (file, { isRefused }) => {
  const distribution = file.spec?.distribution;
  if (distribution?.mirror === undefined || distribution.mode === 'pull' || isRefused(['spec', 'distribution', 'mode']))
    return [];
  return [
    {
      code: 'mirror-unused',
      path: ['spec', 'distribution', 'mirror'],
      at: 'key',
      message: 'spec.distribution has a mirror, but nodes download nothing',
    },
  ];
};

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

/** A proxy needs at least one URL. */
export const checkProxy: Check = (file, { isRefused }) => {
  const proxy = file.spec?.proxy;
  if (proxy === undefined || proxy.httpProxy !== undefined || proxy.httpsProxy !== undefined) return [];
  if (isRefused(['spec', 'proxy', 'httpProxy']) || isRefused(['spec', 'proxy', 'httpsProxy'])) return [];
  return [
    {
      code: 'proxy-empty',
      path: ['spec', 'proxy'],
      at: 'key',
      message: 'spec.proxy has neither httpProxy nor httpsProxy',
    },
  ];
};

export const checkUnverifiedMirrors: Check = ({ spec }) =>
  Object.entries(spec?.registries ?? {}).flatMap(([name, registry]) =>
    (registry?.unverifiedMirrors ?? []).flatMap((url, index): readonly SpecFinding[] => {
      if (url === undefined || registry?.mirrors?.includes(url) === true) return [];
      const path = ['spec', 'registries', name, 'unverifiedMirrors', index];
      return [{ code: 'mirror-not-listed', path, message: `${url} is not a mirror of ${name}` }];
    }),
  );
