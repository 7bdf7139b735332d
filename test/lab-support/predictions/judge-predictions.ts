// Lists the kinds of actions that no lab machine has confirmed or run, and fails if there are any.
// With a folder of evidence, judges that instead with the predictions of this checkout, and updates the record.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { EvidenceFolder } from './evidence-folder.ts';
import { concludeFrom, openKinds, readRecord } from './kinds-record.ts';

const EXIT_USAGE = 2;
const [folder] = process.argv.slice(2);

if (folder === undefined) {
  const open = openKinds(readRecord());
  console.log(`${open.length} kinds of actions wait for a test on a lab: ${open.join(' ') || 'none'}`);
  if (open.length > 0) process.exitCode = 1;
} else if (!existsSync(join(folder, 'fresh'))) {
  console.error(`${folder} is not a folder with evidence`);
  process.exitCode = EXIT_USAGE;
} else if (!concludeFrom(new EvidenceFolder(folder).all())) process.exitCode = 1;
