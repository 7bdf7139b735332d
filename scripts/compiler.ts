import { serverFS } from 'typescript/fs';
import { API } from 'typescript/sync';

/** Starts a TypeScript compiler that sees these texts in place of the files with their paths. */
export function compilerWith(replaced: ReadonlyMap<string, string>): API {
  return new API({
    fs: {
      readFile: (path) => replaced.get(path) ?? serverFS.useOS,
      directoryExists: serverFS.useOS,
      fileExists: (path) => replaced.has(path) || serverFS.useOS,
      getAccessibleEntries: serverFS.useOS,
      realpath: serverFS.useOS,
      stat: serverFS.useOS,
      writeFile: serverFS.error,
      removeFile: serverFS.error,
    },
  });
}
