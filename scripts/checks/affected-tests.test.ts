import { expect, it } from 'vitest';
import { affectedTests, nearest } from './affected-tests.ts';

const FILES: Readonly<Record<string, string>> = {
  'src/core/quorum.ts': '',
  'src/core/quorum.test.ts': "import { quorum } from './quorum.ts';",
  'src/core/types.test.ts': "import type {\n  Quorum,\n} from './quorum.ts';",
  'src/middle/join.ts': "import { quorum } from '../core/quorum.ts';\nimport './cycle.ts';",
  'src/middle/cycle.ts': "import './join.ts';",
  'src/middle/join.test.ts': "import { join } from './join.ts';",
  'src/outer/apply.ts': "export const load = () => import('../middle/join.ts');",
  'src/outer/apply.test.ts': "import { load } from './apply.ts';\nimport './gone.ts';",
  'src/outer/testing/recorded/plan.json': '',
  'test/soak/nodes/changes.test.ts': "import '../../src/core/quorum.ts';",
  'test/docs/references.test.ts': '',
};
const affected = (...changed: readonly string[]) => affectedTests(changed, Object.keys(FILES), (path) => FILES[path]!);

it('follows imports outwards, also lazy ones, but not imports of types, and needs no lab', () => {
  expect(affected('src/core/quorum.ts')).toEqual([
    ['src/core/quorum.test.ts'],
    ['src/middle/join.test.ts'],
    ['src/outer/apply.test.ts'],
  ]);
});

it.each([
  ['a test', 'src/core/types.test.ts', ['src/core/types.test.ts']],
  ['a page', 'docs/backup.md', ['test/docs/references.test.ts']],
  ['a recorded file', 'src/outer/testing/recorded/plan.json', ['src/outer/apply.test.ts']],
  ['a deleted file', 'src/outer/gone.ts', ['src/outer/apply.test.ts']],
  ['a deleted test', 'src/outer/gone-too.test.ts', []],
  ['a file that no test reads', 'LICENSE', []],
])('finds the tests of %s', (_what, path, tests) => expect(affected(path).flat()).toEqual(tests));

it('takes other packages to affect every test', () => expect(affected('package-lock.json').flat()).toHaveLength(5));

it.each([
  [1, ['a', 'b']],
  [4, ['a', 'b', 'c']],
  [5, ['a', 'b', 'c', 'd', 'e']],
])('takes whole rings up to %i files, and always the first', (most, tests) =>
  expect(nearest([['a', 'b'], ['c'], ['d', 'e']], most)).toEqual(tests),
);
