import * as fc from 'fast-check';

/** Runs a property and returns the details of the run. Unlike `fc.assert`, it does not reject if the property fails. */
export async function runDetails<Ts>(
  property: fc.Property<Ts>,
  parameters: Omit<fc.Parameters<Ts>, 'plugins' | 'noDefaultPlugins'>,
): Promise<fc.RunDetails<Ts>> {
  let details: fc.RunDetails<Ts> | undefined;
  const record: fc.Plugin<Ts> = () => ({
    onAllRunsComplete: (completed) => {
      details = completed;
    },
  });
  // The default plugin is the reporter, which throws on a failure.
  await fc.assert(property, { ...parameters, noDefaultPlugins: true, plugins: [record] });
  if (details === undefined) throw new Error('fast-check reported no details of the run');
  return details;
}
