import { USER_FILE_PATH, UNIT_NAME } from '../../model/node-system.ts';
import { CONFIG_DIR } from '../../shell/remote-paths.ts';

/** The node's note of its `os.files`, from which a later run learns what has left the cluster file. */
export const USER_FILE_LIST = `${CONFIG_DIR}/files.list`;

export interface ListedFile {
  readonly path: string;
  /** It has or had a secret, so neither plans nor the ledger get its text. */
  readonly isSecret: boolean;
  /** A run has begun to change it, and its unit may not have restarted since. */
  readonly isChanging: boolean;
  readonly restart?: string | undefined;
}

export function printFileList(files: readonly ListedFile[]): string {
  const lines = files.map(
    ({ path, isSecret, isChanging, restart = '-' }) =>
      `${path} ${isSecret ? 'secret' : 'plain'} ${isChanging ? 'changing' : 'written'} ${restart}\n`,
  );
  return `# Written by kubewright.\n${lines.join('')}`;
}

export function parseFileList(text: string): readonly ListedFile[] {
  return text.split('\n').flatMap((line) => {
    const [path = '', form, state, unit = ''] = line.split(' ');
    if (!USER_FILE_PATH.test(path)) return [];
    return [
      {
        path,
        isSecret: form !== 'plain',
        isChanging: state !== 'written',
        restart: UNIT_NAME.test(unit) ? unit : undefined,
      },
    ];
  });
}
