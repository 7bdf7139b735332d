import { buildCommand } from '../help/build-command.ts';
import { shells, type Shell } from './shells.ts';
import { describeCommand } from '../help/describe.ts';
import { AppError } from '../../errors/app-error.ts';

export const completionCommand = buildCommand<object, [Shell]>({
  loader: async () => (await import('./completion.ts')).completion,
  parameters: {
    positional: {
      kind: 'tuple',
      parameters: [
        { parse: parseShell, placeholder: 'SHELL', brief: shells.join(', '), proposeCompletions: () => shells },
      ],
    },
  },
  docs: describeCommand({
    brief: 'print the completion script for a shell',
    text: [
      'Prints a script that completes commands, flags, values, and names of nodes, labs, artifacts and rules. Install it with:',
      '  bash   source <(kubewright completion bash)                                          in ~/.bashrc',
      '  zsh    source <(kubewright completion zsh)                                           in ~/.zshrc, after compinit',
      '  fish   kubewright completion fish > ~/.config/fish/completions/kubewright.fish',
    ].join('\n'),
    examples: ['kubewright completion bash', 'kubewright completion fish > ~/.config/fish/completions/kubewright.fish'],
  }),
});

function parseShell(input: string): Shell {
  const found = shells.find((shell) => shell === input);
  if (found === undefined) throw new AppError('usage', `use one of ${shells.join(', ')}`);
  return found;
}
