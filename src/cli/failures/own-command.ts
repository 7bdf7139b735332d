import { command } from '../../shell/quote.ts';

/**
 * The user's command line with these values of `--allow`. It lacks `--yes`, because nobody has seen the plan yet, and
 * `--end-run`, which has done its work.
 */
export function ownCommandWith(argv: readonly string[], values: readonly string[]): string {
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length;
  const kept = argv
    .slice(0, end)
    .filter((word, at) => !/^(-y|--(yes|end-run)(=.*)?)$/.test(word) && argv[at - 1] !== '--end-run');
  return command('kubewright', ...kept, ...values.flatMap((value) => ['--allow', value]), ...argv.slice(end));
}
