/** A machine's answer to `TROUBLE_SCRIPT`, with this output for each question. */
export function troubleAnswer(sections: Readonly<Record<string, string>>): string {
  return JSON.stringify(
    Object.fromEntries(Object.entries(sections).map(([name, text]) => [name, Buffer.from(text).toString('base64')])),
  );
}
