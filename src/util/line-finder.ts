/** Returns a function that gives the line of an offset in the text, counted from 1. */
export function lineFinder(text: string): (offset: number) => number {
  let [line, reached] = [1, 0];
  // It continues from the last offset, so many places in their order cost one pass.
  return (offset) => {
    for (; reached < offset; reached += 1) if (text[reached] === '\n') line += 1;
    for (; reached > offset; reached -= 1) if (text[reached - 1] === '\n') line -= 1;
    return line;
  };
}
