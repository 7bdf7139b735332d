import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';

/** The files that the declarations of the entry import. */
const PUBLIC = ['src/library/api.ts', 'src/errors/app-error.ts'];

/**
 * Writes the library's declarations to `outDir`, with the folders of `src/`.
 * The entry is translated without its imports. Otherwise the compiler would read and publish the whole program.
 * @param {string} root
 * @param {string} outDir
 */
export function writeDeclarations(root, outDir) {
  /** @type {{ config?: object }} */
  const read = ts.readConfigFile(join(root, 'tsconfig.json'), (path) => ts.sys.readFile(path));
  const { tsBuildInfoFile: _cache, ...common } = ts.parseJsonConfigFileContent(
    { ...read.config, include: PUBLIC },
    ts.sys,
    root,
  ).options;
  const options = {
    ...common,
    noEmit: false,
    incremental: false,
    declaration: true,
    emitDeclarationOnly: true,
    rootDir: join(root, 'src'),
    outDir,
  };
  const files = PUBLIC.map((path) => join(root, path));
  const { diagnostics } = ts.createProgram(files, options).emit();
  const entry = ts.transpileDeclaration(readFileSync(join(root, 'src/main/library.ts'), 'utf8'), {
    reportDiagnostics: true,
  });
  const problems = [...diagnostics, ...(entry.diagnostics ?? [])].map(({ messageText }) =>
    ts.flattenDiagnosticMessageText(messageText, '\n'),
  );
  if (problems.length > 0)
    throw new Error(`the declarations of the library cannot be written:\n${problems.join('\n')}`);
  mkdirSync(join(outDir, 'main'), { recursive: true });
  writeFileSync(join(outDir, 'main/library.d.ts'), entry.outputText);
}
