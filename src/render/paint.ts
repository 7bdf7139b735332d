type Style = (text: string) => string;

/** Styles of a terminal, or none. */
export interface Paint {
  readonly red: Style;
  readonly green: Style;
  readonly yellow: Style;
  readonly cyan: Style;
  readonly bold: Style;
  readonly dim: Style;
  readonly underline: Style;
  /** Width for tables. Undefined if lines may have any length. */
  readonly columns?: number;
}

const RESET = '\u001B[0m';

const styleOf =
  (code: number, useColor: boolean): Style =>
  (text) =>
    useColor && text !== '' ? `\u001B[${code}m${text}${RESET}` : text;

export function paintFor(useColor: boolean, columns?: number): Paint {
  const style = (code: number): Style => styleOf(code, useColor);
  return {
    red: style(31),
    green: style(32),
    yellow: style(33),
    cyan: style(36),
    bold: style(1),
    dim: style(2),
    underline: style(4),
    ...(columns !== undefined && { columns }),
  };
}

/** Colours appear only on a terminal. Setting `NO_COLOR` (no-color.org) or a dumb terminal turns them off. */
export function wantsColor(
  stream: { readonly isTTY?: boolean },
  env: Readonly<Record<string, string | undefined>>,
): boolean {
  return stream.isTTY === true && !env['NO_COLOR'] && env['TERM'] !== 'dumb';
}
