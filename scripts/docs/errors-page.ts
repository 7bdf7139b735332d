import { errorJson } from '../../src/contract/error.ts';
import { AppError } from '../../src/errors/app-error.ts';
import { errorCodes, exitCodes } from '../../src/errors/codes.ts';
import { causeRules } from '../../src/rules/diagnosis/cause-rules.ts';
import { markdownTable } from './markdown-table.ts';

const meanings: Readonly<Record<keyof typeof exitCodes, string>> = {
  ok: 'done',
  internal: 'a bug in kubewright',
  usage:
    'the command line is wrong, or the command needs a program, ' +
    'file or directory on your workstation that is missing or not usable',
  invalidClusterFile:
    'the cluster file or inventory is invalid, missing or not readable. kubewright opened no connection',
  unreachable:
    'a machine or the cluster is unreachable, or rejected the login or sudo. Also if a repair has failed or needs --allow, or a rollout has stopped',
  refused:
    'preflight found problems, or the request is not safe or not possible. Nothing was changed, except by a repair before',
  failedResumable: 'failed. To continue, run the command again',
  findings:
    '`verify`, the checks after `apply`, `audit` or `artifacts verify` found something, ' +
    'or `plan --exit-code` has changes pending',
  locked: 'another run holds the lock, or one of its scripts or another `verify` is still running',
  interrupted: 'interrupted',
  terminated: 'terminated (SIGTERM)',
};

/** An error as JSON, in the form of the contract. */
function example(): string {
  const { code, message, hint, details } = new AppError(
    'cluster-file-missing',
    'cluster file prod.yaml does not exist',
  );
  return JSON.stringify(errorJson({ code, message, hint, details }), undefined, 2);
}

/** `docs/errors.md`: every exit code and every error code of the registry. */
export function errorsPage(): string {
  const exits = Object.entries(exitCodes).map(([name, code]) => [
    String(code),
    meanings[name as keyof typeof exitCodes],
  ]);
  const codes = Object.entries(errorCodes).map(([code, { exitCode, meaning, hint }]) => [
    `\`${code}\``,
    String(exitCode),
    meaning,
    hint,
  ]);
  const causes = causeRules.map(({ code, meaning, remedy }) => [`\`${code}\``, meaning, remedy]);
  return (
    [
      '# Errors and exit codes',
      'Generated from `src/errors/codes.ts` and `src/rules/` by `make generate`: do not edit.',
      'An error has a code, a message and the next thing to do. ' +
        'With `-o json`, it is one JSON object on standard output:',
      `\`\`\`json\n${example()}\n\`\`\``,
      '`details` has further lines, such as every problem of a file, or messages of a machine. ' +
        'If the hint is to run one complete command, the field `command` has it. ' +
        'If `--allow` passes the error, `allow` has its values, and `command` is your command with them. If the hint has a safer way, that command is in `lastResort` instead. ' +
        'If preflight stops the command, its report (`kind: Report`) is printed instead.',
      `## Exit codes\n\n${markdownTable(['exit', 'meaning'], exits)}\n\n` +
        'If several apply, kubewright returns the first of 3, 8, 5, 4, 6, 7.',
      `## Error codes\n\n${markdownTable(['code', 'exit', 'meaning', 'what to do'], codes)}`,
      '## Causes of failed steps',
      'When a step of a run fails, kubewright looks at the nodes concerned before it reports the failure. ' +
        'If it finds one of these causes, the error begins with the cause and what to do. ' +
        'The first error and the last lines of output follow. ' +
        'With `-o json`, the event `step.failed` has the code and the node in `cause`.',
      markdownTable(['cause', 'meaning', 'what to do'], causes),
    ].join('\n\n') + '\n'
  );
}
