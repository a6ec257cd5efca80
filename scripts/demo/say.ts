// What the demo prints: headings and indented lines.

export function printHeading(text: string): void {
  process.stdout.write(`\n\u2500\u2500 ${text}\n`);
}

export function printLine(text: string): void {
  process.stdout.write(`   ${text.replaceAll('\n', '\n   ')}\n`);
}

/** Whether colours are welcome. */
export const colour: boolean = process.stdout.isTTY === true && !process.env['NO_COLOR'];
