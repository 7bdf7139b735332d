import {
  AliasNotFoundError,
  ArgumentParseError,
  EnumValidationError,
  FlagNotFoundError,
  InvalidNegatedFlagSyntaxError,
  UnexpectedFlagError,
  UnexpectedPositionalError,
  UnsatisfiedFlagError,
  UnsatisfiedPositionalError,
} from '@stricli/core';
import { AppError } from '../../errors/app-error.ts';
import { errorCodes } from '../../errors/codes.ts';
import { kebab } from '../flags/flag-words.ts';

const LEAST_LETTERS = 3;

/**
 * The error for a wrong command line, in kubewright's own words.
 * `command` is the part that was understood, such as `kubewright lab up`.
 */
export function usageError(error: unknown, command: string): AppError {
  // stricli does not wrap the error of an asynchronous parser.
  if (error instanceof AppError) return error;
  if (error instanceof FlagNotFoundError && command.endsWith(' plan') && error.input === 'yes')
    return new AppError('usage', `unknown flag --${error.input}`, {
      hint: `plan changes nothing and needs no confirmation. Pass --${error.input} to kubewright apply`,
      cause: error,
    });
  const isLikeAnsible =
    error instanceof UnexpectedPositionalError || (error instanceof AliasNotFoundError && error.input === 'i');
  if (isLikeAnsible && /^\S+ import$/.test(command))
    return new AppError('usage', wordsOf(error).what, {
      hint: 'name one inventory, without -i. To merge several, import the output of ansible-inventory -i A -i B --list',
      cause: error,
    });
  const guess = hintForUnknownFlag(error, command) ?? hintForArgument(error, command);
  const { what, meant = [], input = '', hint = guess ?? hintOf(input, meant, command), details = [] } = wordsOf(error);
  return new AppError('usage', what, { hint, details, cause: error });
}

/** People try these without `node`. The names of other commands are similar to some of them. */
const OF_NODE = new Set(['add', 'move', 'remove', 'replace', 'reboot', 'drain', 'uncordon']);

/** What other tools call `node remove`. */
const REMOVES = new Set(['delete', 'rm']);

/** Changes that have no command. */
const BY_EDIT = new Map([
  ['rename', 'change the name of the node'],
  ['upgrade', 'raise spec.kubernetes.version'],
]);

/** The error for an unknown command. */
export function unknownCommand(input: string, corrections: readonly string[], command: string): AppError {
  const guess = hintForGuess(command, input);
  if (guess !== undefined) return new AppError('usage', `unknown command ${command} ${input}`, { hint: guess });
  const edit = BY_EDIT.get(input);
  if (edit !== undefined)
    return new AppError('usage', `unknown command ${command} ${input}`, {
      hint: `${edit} in the cluster file, then run kubewright plan`,
    });
  if (REMOVES.has(input) && command.endsWith(' node'))
    return new AppError('usage', `unknown command ${command} ${input}`, {
      hint: `did you mean remove? see ${command} --help`,
    });
  const isOfNode = OF_NODE.has(input) && !command.includes(' ');
  return new AppError('usage', `unknown command ${command} ${input}`, {
    hint: hintOf(input, isOfNode ? [`node ${input}`] : corrections, command),
  });
}

function hintOf(input: string, meant: readonly string[], command: string): string {
  const see = `see ${command} --help`;
  // Two letters are similar to almost every name.
  return meant.length === 0 || input.length < LEAST_LETTERS ? see : `did you mean ${meant.join(' or ')}? ${see}`;
}

interface Words {
  readonly what: string;
  readonly input?: string;
  readonly meant?: readonly string[];
  /** The hint of the parser that reads the value, if it is more exact than the help. */
  readonly hint?: string | undefined;
  readonly details?: readonly string[];
}

function wordsOf(error: unknown): Words {
  return (
    wordsOfFlag(error) ?? wordsOfArgument(error) ?? { what: error instanceof Error ? error.message : String(error) }
  );
}

function wordsOfFlag(error: unknown): Words | undefined {
  if (error instanceof FlagNotFoundError)
    return {
      what: `unknown flag --${error.input}`,
      input: error.input,
      meant: error.corrections.map((name) => `--${kebab(name)}`),
    };
  if (error instanceof AliasNotFoundError) return { what: `unknown flag -${error.input}` };
  if (error instanceof EnumValidationError)
    return {
      what:
        `--${error.externalFlagName} takes ${error.values.join(', ').replace(/, (?=[^,]*$)/, ' or ')}, ` +
        `not ${JSON.stringify(error.input)}`,
    };
  if (error instanceof UnsatisfiedFlagError) return { what: `--${error.externalFlagName} needs a value` };
  if (error instanceof UnexpectedFlagError)
    return {
      what: `--${error.externalFlagName} is given twice: ${JSON.stringify(error.previousInput)} and ${JSON.stringify(error.input)}`,
    };
  if (error instanceof InvalidNegatedFlagSyntaxError) return { what: `--${error.externalFlagName} takes no value` };
  return undefined;
}

function wordsOfArgument(error: unknown): Words | undefined {
  if (error instanceof ArgumentParseError) {
    const { exception, externalFlagNameOrPlaceholder: name, input } = error;
    const isFlag = !/^[A-Z]/.test(name);
    const what =
      `${isFlag ? '--' : ''}${name} ${JSON.stringify(input)}: ` +
      (exception instanceof Error ? exception.message : String(exception));
    if (!(exception instanceof AppError)) return { what };
    return {
      what,
      details: exception.details,
      hint: exception.hint === errorCodes.usage.hint ? undefined : exception.hint,
    };
  }
  if (error instanceof UnexpectedPositionalError) return { what: `unexpected argument ${JSON.stringify(error.input)}` };
  if (error instanceof UnsatisfiedPositionalError) return { what: `${error.placeholder} is missing` };
  return undefined;
}

function hintForUnknownFlag(error: unknown, command: string): string | undefined {
  const isLong = error instanceof FlagNotFoundError;
  const isForeign = isLong ? error.corrections.length === 0 : error instanceof AliasNotFoundError;
  if (isForeign && command.endsWith(' tunnel')) return `if it belongs to your command, write ${command} -- COMMAND`;
  if (error instanceof AliasNotFoundError) return hintForGuess(command, `-${error.input}`);
  return isLong ? hintForGuess(command, `--${kebab(error.input)}`) : undefined;
}

const hintForArgument = (error: unknown, command: string): string | undefined =>
  error instanceof UnexpectedPositionalError ? hintForGuess(command, error.input) : undefined;

/**
 * Hints for commands and flags that people know from other tools or from other commands.
 * Similar letters would suggest something else, such as `uncordon` for `cordon`.
 */
const GUESSES: readonly (readonly [RegExp, string])[] = [
  [
    /^(node )?cordon$/,
    'kubewright node drain cordons a node and moves its pods. To only cordon it, run kubectl cordon NODE',
  ],
  [
    /^(rollback|downgrade)$/,
    'write the earlier version into spec.kubernetes.version, then run kubewright plan and kubewright apply --allow downgrade. See docs/rollback.md',
  ],
  [/^(node )?repair$/, 'kubewright verify finds the cause, and kubewright apply repairs it'],
  [
    /^(node )?logs?$/,
    'kubewright diagnose collects the logs of the nodes. For the logs of a pod, run kubectl logs POD',
  ],
  [/^(node )?restart$/, 'did you mean kubewright node reboot?'],
  [/^(os (upgrade|patch)|node (update|patch))$/, 'did you mean kubewright os update?'],
  [/^os reboot$/, 'did you mean kubewright node reboot?'],
  [
    /^node (drain|remove) --timeout$/,
    'set the time limit of drains in the cluster file, as spec.rollout.drain.timeoutSeconds',
  ],
  [
    /^(node (drain|reboot|remove)|os update) --force$/,
    'remove it. If a pod or a volume is at risk, kubewright prints the --allow flag that it needs',
  ],
  [
    /^node drain --(ignore-daemonsets|delete-emptydir-data)$/,
    'remove it. A drain always leaves the pods of DaemonSets, and deletes emptyDir volumes',
  ],
  [
    /^node drain --disable-eviction$/,
    'to delete pods despite their PodDisruptionBudgets, set spec.rollout.drain.podsThatStay: delete in the cluster file',
  ],
  [
    /^(node (drain|reboot|uncordon|remove)|os update) --nodes?$/,
    'write the names of the nodes after the command, without a flag',
  ],
  [/^node remove --(pool|all)$/, 'name each node that leaves'],
  [/^init (-f|--file|\S+\.ya?ml)$/, 'name the new file with --out FILE'],
  [/^init [\d.]+$/, 'write the addresses after --control-plane or --worker, with commas between them'],
  [/^(validate|plan|apply|verify|status) \S+\.ya?ml$/, 'name the cluster file with -f FILE'],
];

/** `command`: the part that was understood, such as `kubewright node`. `word`: the unknown word after it. */
function hintForGuess(command: string, word: string): string | undefined {
  const line = [...command.split(' ').slice(1), word].join(' ');
  return GUESSES.find(([pattern]) => pattern.test(line))?.[1];
}
