import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { program, startHostBench } from './host-bench.ts';

const { signal } = new AbortController();

test('locks and uploads write out only their own file, also with the sync of uutils', async () => {
  const bench = await startHostBench();
  const [log, path] = [join(bench.root, 'synced'), join(bench.root, 'blob')];
  // Without -d or -f, it ignores the names of files and writes out the whole machine.
  program(
    bench.root,
    'sync',
    `#!/bin/sh\ncase $1 in -d) echo file ;; -f) echo file system ;; *) echo machine ;; esac >> ${log}\n`,
  );
  writeFileSync(path, 'bytes');
  try {
    await using opened = bench.open();
    await opened.host.lock(
      { runId: 'r', token: 1, owner: 'ops', since: '', expires: new Date().toISOString() },
      signal,
    );
    await opened.host.unlock({ runId: 'r', token: 1 }, signal);
    await opened.host.upload(
      { sha256: createHash('sha256').update('bytes').digest('hex'), sizeBytes: 5, path },
      { signal },
    );
    expect(readFileSync(log, 'utf8')).toBe('file\nfile\nfile\n');
  } finally {
    await bench.close();
  }
});
