import type { Host } from '../../src/hosts/host.ts';

/** A script that only reads, with the directories of the node moved below `root`. */
export const movedScript = (root: string, script: string): string =>
  script
    .replaceAll(/\/(etc\/kubernetes|run\/kubewright)/g, `${root}/$1`)
    .replace(/PATH=\/usr\/local\S*/, `PATH=${root}/bin:/usr/bin:/bin`);

/** The same for all that this host is asked. */
export const movedHost = (root: string, host: Host): Host => ({
  ...host,
  read: (script, options) => host.read(movedScript(root, script), options),
  api: (call, options) => host.api!(call, { ...options, login: movedScript(root, options.login) }),
});
