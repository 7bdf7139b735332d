import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { API, flattenDiagnosticMessage } from 'typescript/sync';

/** The files that the declarations of the entry import. */
const PUBLIC = ['src/library/api.ts', 'src/errors/app-error.ts'];

/**
 * Writes the library's declarations to `outDir`, with the folders of `src/`.
 * The entry is translated without its imports. Otherwise the compiler would read and publish the whole program.
 * @param {string} root
 * @param {string} outDir
 */
export function writeDeclarations(root, outDir) {
  using compiler = new API({ cwd: root });
  const { tsBuildInfoFile: _cache, ...common } = compiler.parseConfigFile(join(root, 'tsconfig.json')).options;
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
  const { diagnostics } = compiler.createProgram(files, options).emit();
  const entry = compiler.transpileDeclaration(readFileSync(join(root, 'src/main/library.ts'), 'utf8'), {
    reportDiagnostics: true,
  });
  const problems = [...diagnostics, ...(entry.diagnostics ?? [])].map((each) => flattenDiagnosticMessage(each, '\n'));
  if (problems.length > 0)
    throw new Error(`the declarations of the library cannot be written:\n${problems.join('\n')}`);
  mkdirSync(join(outDir, 'main'), { recursive: true });
  writeFileSync(join(outDir, 'main/library.d.ts'), entry.outputText);
}
