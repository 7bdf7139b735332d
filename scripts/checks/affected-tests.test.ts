import { expect, it } from 'vitest';
import { affectedTests, nearest } from './affected-tests.ts';

const FILES: Readonly<Record<string, string>> = {
  'src/model/quorum.ts': '',
  'src/model/quorum.test.ts': "import { quorum } from './quorum.ts';",
  'src/model/types.test.ts': "import type {\n  Quorum,\n} from './quorum.ts';",
  'src/planners/nodes/join.ts': "import { quorum } from '../model/quorum.ts';\nimport './cycle.ts';",
  'src/planners/cycle.ts': "import './join.ts';",
  'src/planners/nodes/join.test.ts': "import { join } from './join.ts';",
  'src/cli/deploy/apply.ts': "export const load = () => import('../planners/join.ts');",
  'src/cli/deploy/apply.test.ts': "import { load } from './apply.ts';\nimport './gone.ts';",
  'src/cli/testing/recorded/plan.json': '',
  'test/soak/19-nodes.test.ts': "import '../../src/model/quorum.ts';",
  'test/docs/references.test.ts': '',
};
const affected = (...changed: readonly string[]) => affectedTests(changed, Object.keys(FILES), (path) => FILES[path]!);

it('follows imports outwards, also lazy ones, but not imports of types, and needs no lab', () => {
  expect(affected('src/model/quorum.ts')).toEqual([['src/model/quorum.test.ts'], ['src/planners/nodes/join.test.ts'], ['src/cli/deploy/apply.test.ts']]);
});

it.each([
  ['a test', 'src/model/types.test.ts', ['src/model/types.test.ts']],
  ['a page', 'docs/backup.md', ['test/docs/references.test.ts']],
  ['a recorded file', 'src/cli/testing/recorded/plan.json', ['src/cli/deploy/apply.test.ts']],
  ['a deleted file', 'src/cli/gone.ts', ['src/cli/deploy/apply.test.ts']],
  ['a deleted test', 'src/cli/gone-too.test.ts', []],
  ['a file that no test reads', 'LICENSE', []],
])('finds the tests of %s', (_what, path, tests) => expect(affected(path).flat()).toEqual(tests));

it('takes other packages to affect every test', () => expect(affected('package-lock.json').flat()).toHaveLength(5));

it.each([
  [1, ['a', 'b']],
  [4, ['a', 'b', 'c']],
  [5, ['a', 'b', 'c', 'd', 'e']],
])('takes whole rings up to %i files, and always the first', (most, tests) => expect(nearest([['a', 'b'], ['c'], ['d', 'e']], most)).toEqual(tests));
