/** The text of a file inside the single executable. Undefined if kubewright runs from a package or a checkout. */
export function embeddedFile(path: string): string | undefined {
  const executable = process.getBuiltinModule('node:sea');
  return executable.isSea() ? executable.getAsset(path, 'utf8') : undefined;
}
