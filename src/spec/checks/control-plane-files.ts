import type { ControlPlaneFileKey } from '../../model/control-plane-files.ts';
import type { SpecFinding } from '../problem.ts';
import type { Check } from './check.ts';

/** Files must fit the other settings. Their texts are checked when they are read (`spec/files`). */
export const checkFileKeys: Check = ({ spec }) => {
  const files = spec?.controlPlane?.files ?? {};
  const flags = Object.keys(spec?.controlPlane?.apiServer?.extraArgs ?? {});
  const oidcFlag = flags.find((flag) => flag.startsWith('oidc-'));
  const webhookFlag = flags.find((flag) => flag.startsWith('authorization-webhook-'));
  const conflict = (key: ControlPlaneFileKey, isWrong: boolean, message: string, fix: string): readonly SpecFinding[] =>
    files[key] !== undefined && isWrong
      ? [{ code: 'file-conflict', path: ['spec', 'controlPlane', 'files', key], at: 'key', message, fix }]
      : [];
  return [
    ...conflict(
      'authentication',
      oidcFlag !== undefined,
      `the API server does not start with both this file and --${oidcFlag}`,
      'describe the identity provider below jwt in the file, and remove the oidc flags',
    ),
    ...conflict(
      'authorization',
      webhookFlag !== undefined,
      `the API server does not start with both this file and --${webhookFlag}`,
      'write the settings of the webhook into the file, and remove the flag',
    ),
    ...conflict(
      'oidcCA',
      !flags.includes('oidc-issuer-url'),
      'oidcCA is only for the flag oidc-issuer-url, which the API servers do not have',
      'add the flag. With an AuthenticationConfiguration, write the CA there, as issuer.certificateAuthority',
    ),
    ...conflict(
      'admission',
      spec?.podSecurity === 'baseline',
      'this file replaces the one that kubewright writes for spec.podSecurity',
      'configure the plugin PodSecurity in your file, and remove spec.podSecurity',
    ),
  ];
};
