import type { Check } from './check.ts';
import { compareVersions } from '../../model/kubernetes-version.ts';
import { presumedRelease } from '../../catalogue/catalogue.ts';
import { isEtcdPatch } from '../../catalogue/etcd-patches.ts';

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

/** All patch releases of a minor version of Kubernetes have the same minor version of etcd. */
export const checkEtcdVersion: Check = (file) => {
  const version = file.spec?.controlPlane?.etcd?.version;
  const release = presumedRelease(file.spec?.kubernetes?.version ?? '');
  if (version === undefined || release === undefined || isEtcdPatch(release, version)) return [];
  const usual = release.versions['etcd-patch'];
  return [
    {
      code: 'runtime-version-invalid',
      path: ['spec', 'controlPlane', 'etcd', 'version'],
      message: `${JSON.stringify(version)} is not a release of etcd ${usual.split('.', 2).join('.')}, which Kubernetes ${release.minor} needs`,
      fix: `write a release like ${usual}, or remove the key`,
    },
  ];
};
