/** A script that only reads, with the directories of the node moved below `root`. */
export const movedScript = (root: string, script: string): string =>
  script
    .replaceAll(/\/(etc\/kubernetes|run\/kubewright)/g, `${root}/$1`)
    .replace(/PATH=\/usr\/local\S*/, `PATH=${root}/bin:/usr/bin:/bin`);
