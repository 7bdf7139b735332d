import type { TrustedCa } from '../../model/node-system.ts';

type ListedCa = Pick<TrustedCa, 'id' | 'name'>;

/** The text of `TRUSTED_CA_LIST`. */
interface CaList {
  readonly cas: readonly ListedCa[];
  /** A run has begun to change the files, and may not have built the store since. */
  readonly isChanging: boolean;
}

export function printCaList({ cas, isChanging }: CaList): string {
  const lines = cas.map(({ id, name }) => `${id} ${name}\n`);
  return `# Written by kubewright.\n${lines.join('')}${isChanging ? 'changing\n' : ''}`;
}

export function parseCaList(text: string): readonly ListedCa[] {
  return [...text.matchAll(/^([\da-f]{16}) ([\w .-]{1,64})$/gm)].map(([, id = '', name = '']) => ({ id, name }));
}

export const shownCa = ({ id, name }: ListedCa): string => `${name} (${id})`;
