import { expect, it } from 'vitest';
import { readmeCommands } from './readme-commands.ts';

it('the README lets kubewright choose the source, which is the download wherever it works', () => {
  const { plan, apply } = readmeCommands();
  expect([plan, apply]).toEqual([['plan'], ['apply']]);
});
