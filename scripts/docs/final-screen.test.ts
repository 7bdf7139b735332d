import { expect, it } from 'vitest';
import { finalScreen } from './final-screen.ts';

const textOf = (printed: string): readonly string[] =>
  finalScreen(printed).map((line) => line.map(({ text }) => text).join(''));

it('keeps what was printed, in its styles', () => {
  expect(finalScreen('one \u001B[32mtwo\u001B[0m\r\nthree\n')).toEqual([
    [
      { text: 'one ', styles: [] },
      { text: 'two', styles: [32] },
    ],
    [{ text: 'three', styles: [] }],
  ]);
});

it('drops lines that were drawn again', () => {
  expect(
    textOf('\u001B[?25ldone 1\nbusy 2\nbusy 3\n\u001B[2A\u001B[0Jdone 2\nbusy 3\n\u001B[1A\u001B[0J\u001B[?25hend\n'),
  ).toEqual(['done 1', 'done 2', 'end']);
});
