import type { Check } from './check.ts';

/** Network policies need flannel. Another network plugin enforces them itself, or not at all. */
export const checkPolicy: Check = (file) => {
  const network = file.spec?.network;
  if (network?.plugin === undefined || network.plugin === 'flannel' || network.policy !== 'enabled') return [];
  return [
    {
      code: 'policy-without-flannel',
      path: ['spec', 'network', 'policy'],
      message: `policy: enabled needs flannel, but spec.network has plugin: ${network.plugin}`,
    },
  ];
};
