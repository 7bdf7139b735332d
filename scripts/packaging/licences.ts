import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { AppError } from '../../src/errors/app-error.ts';

/** Software inside the executable. */
export interface Component {
  readonly name: string;
  readonly version: string;
  readonly licence: string;
  /** Its licence and notice files. Some packages have none. */
  readonly text: string;
}

/** Licences that ask only for their notice. */
const PERMISSIVE = new Set(['Apache-2.0', 'BSD-2-Clause', 'BSD-3-Clause', 'BlueOak-1.0.0', 'ISC', 'MIT']);
const PACKAGE_FOLDER = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;
const LEGAL_FILE = /^(licen[cs]e|copying|notice)/i;
const WITHOUT_TEXT = 'The package names this licence, and contains no text of it.';

const manifestSchema = z.object({ name: z.string(), version: z.string(), license: z.string().default('none') });

/** The folders of the npm packages to which these files belong. */
export function packageFolders(files: readonly string[]): readonly string[] {
  return [...new Set(files.flatMap((file) => PACKAGE_FOLDER.exec(file) ?? []))].sort();
}

export function componentAt(folder: string): Component {
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
  const { name, version, license: licence } = manifestSchema.parse(JSON.parse(read('package.json')));
  if (!PERMISSIVE.has(licence))
    throw new AppError('usage', `${name} has an unexpected licence: ${licence}`, {
      hint: 'replace the package, or read its terms and add them to scripts/packaging/licences.ts',
    });
  const files = readdirSync(folder).filter((file) => LEGAL_FILE.test(file));
  return { name, version, licence, text: files.sort().map(read).join('\n') };
}

/** A list of the components, and then the texts of each. */
export function licencesText(components: readonly Component[]): string {
  const texts = new Map(
    components.map(({ name, version, licence, text }) => [`${name} ${version} (${licence})`, text]),
  );
  const list = [...texts.keys()].join('\n');
  const sections = [...texts].map(([title, text]) => `===== ${title} =====\n\n${text.trimEnd() || WITHOUT_TEXT}`);
  return `${['The executable contains this software:', list, ...sections].join('\n\n')}\n`;
}
