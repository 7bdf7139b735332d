// Records what users of this checkout can rely on. `test/released` holds all later code to it.
import { productSurface } from './released/product-surface.ts';
import { writeRecord } from './released/records.ts';

const [release = ''] = process.argv.slice(2);

if (/^\d[\w.-]*$/.test(release)) {
  writeRecord(release, await productSurface());
} else {
  console.error('usage: tsx scripts/record-release.ts VERSION');
  process.exitCode = 2;
}
