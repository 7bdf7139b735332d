/** A program whose exit code counts as one test, or a vitest project whose tests are counted one by one. */
export type Check =
  | { readonly name: string; readonly command: readonly [program: string, ...args: string[]] }
  | VitestCheck;

export interface VitestCheck {
  readonly name: string;
  readonly vitestProject: string;
  /** Default: all files of the project. */
  readonly files?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}
