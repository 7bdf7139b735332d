import type { Check } from './check.ts';
import { compareVersions } from '../../model/kubernetes-version.ts';

/**
 * kubewright supports every patch release of these minor versions, also later ones.
 * Whether a release exists shows when its programs are needed.
 */
export const checkVersion: Check = (file, { minors, minor }) => {
  const version = file.spec?.kubernetes?.version;
  if (version === undefined || minor !== undefined) return [];
  const isAhead = minors.every((each) => compareVersions(version, `${each.minor}.0`) > 0);
  return [
    {
      code: 'version-unknown',
      path: ['spec', 'kubernetes', 'version'],
      message: `Kubernetes ${version} is not supported`,
      fix: `${isAhead ? 'update kubewright, or ' : ''}write a release of ${minors.flatMap((each) => (each.isOnlyForAdoption === true ? [] : [each.minor])).join(', ')}. To see them, run kubewright versions`,
    },
  ];
};
