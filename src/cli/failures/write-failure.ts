import { errorJson } from '../../contract/error.ts';
import { reportSchema } from '../../contract/report.ts';
import type { AppError } from '../../errors/app-error.ts';
import { renderError } from '../../render/error.ts';
import { renderReport } from '../../render/findings.ts';
import { harmlessValue } from '../../render/harmless.ts';
import { visibleJson } from '../../util/hidden-characters.ts';
import { fitted, type Terminal } from '../terminal.ts';
import { ownCommandWith } from './own-command.ts';

/**
 * Prints an error to stderr for people, or to stdout as the JSON value of the command.
 * If the error contains a report, the report is the JSON value. People see the report before the error.
 */
export function writeFailure(error: AppError, argv: readonly string[], terminal: Terminal): void {
  const [{ format, stdout, stderr, errorPaint }, { code, message, hint, command, allow, details }] = [terminal, error];
  const passing = allow && { [error.hasSaferWay ? 'lastResort' : 'command']: ownCommandWith(argv, allow) };
  const json = errorJson({ code, message, hint, command, allow, ...passing, details });
  const report = error.answer === undefined ? undefined : reportSchema.parse(error.answer);
  if (format === 'json') stdout.write(`${visibleJson(report ?? json)}\n`);
  else
    stderr.write(
      fitted(
        (report === undefined ? '' : `${renderReport(harmlessValue(report), errorPaint)}\n`) +
          renderError(harmlessValue(json), errorPaint),
        stderr,
      ),
    );
}
