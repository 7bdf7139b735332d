import type { NetworkPlugin } from '../part.ts';

/** `plugin: none`. The user installs a plugin after `apply`, so nodes do not become Ready during the run. */
export const usersPlugin: NetworkPlugin = {
  name: 'none',
  owner: 'user',
  title: 'your network plugin',
  documents: () => [],
  lacksPolicies: false,
  repair: () => 'install your network plugin, or read the log of its pod on the node',
};
