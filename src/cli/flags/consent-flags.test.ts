import { expect, it } from 'vitest';
import { allowRegistry } from '../../app/consents/allow-registry.ts';
import { workloadWords } from '../../app/consents/allow.ts';
import { WORKLOAD_CODES } from '../../facts/workloads/concern.ts';
import { runOnBench } from '../testing/cli-bench.ts';
import { plannedWorld } from '../testing/planned-cluster.ts';
import { consentWords } from './consent-flags.ts';

it('writes a word once', () => expect(consentWords([{ code: 'a' }, { code: 'a' }])).toBe(' --allow a'));

const cases = allowRegistry.flatMap(({ commands, words }) => commands.map((command) => ({ command, words })));

it.each(cases)('$command suggests each of its words for a typo', async ({ command, words }) => {
  const operands = /^node (add|move)$/.test(command)
    ? ['w-1=10.0.0.9']
    : /^(node|restore)/.test(command)
      ? ['w-1']
      : [];
  for (const { code } of words) {
    const ended = await runOnBench([...command.split(' '), ...operands, '--allow', `${code}x=a`]);
    expect(ended).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(`did you mean --allow ${code}=a?`) });
  }
});

it.each([
  ['apply --allow remvoe', 'did you mean --allow remove=NODE?'],
  ['apply --allow delete-claim=shop', 'did you mean --allow delete-claims=shop?'],
  ['apply --allow swap-on=w-1/data', 'write CODE or CODE=NODE'],
  ['rotate ca --allow old-pods=shop/Deployment/web', 'did you mean --allow old-pods=shop.web?'],
  ['rotate ca --allow old-pods=shop/web', 'did you mean --allow old-pods=shop.web?'],
  ['apply --allow remove:w-1', 'did you mean --allow remove=w-1?'],
  ['apply --allow DATA_LOSS=W-1', 'did you mean --allow data-loss=w-1?'],
  ['apply --allow remove=w-1,w-2', 'For several names, repeat the code'],
  ['reset --allow unreachable=w-1,w-2', 'For several names, repeat the code'],
  ['apply --allow nonsense', 'remove-addon=ADDON'],
  ['apply --allow nonsense,Swap', 'write CODE or CODE=NODE'],
  ['reset --allow swap-on=w-1', 'swap-on is only for apply'],
  ['reset --allow unreachable', 'write --allow unreachable=NODE'],
])('rejects %s', async (line, text) => {
  expect(await runOnBench(line.split(' '))).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(text) });
});

it.each(['node remove w-1 --allow remove', 'apply --allow rejoin,take-over'])('runs %s, as 0.2.0 did', async (line) => {
  const ended = await runOnBench([...line.split(' '), '--yes'], { verbs: plannedWorld().verbs });
  expect(ended).toMatchObject({ exitCode: 0 });
});

it('has a word for each concern about workloads', () => {
  expect(workloadWords.map(({ code }) => code)).toEqual(WORKLOAD_CODES);
});
