// Follows the advice that a refusal or an alarm prints, as its reader would.

import { expect } from 'vitest';
import type { CniAnswer } from './cni.ts';
import type { TestNode } from './testNode.ts';

/** The values that a reader puts in place of words such as `CIDR`. */
export type Placeholders = Readonly<Record<string, string>>;

/** The message and the details of a CNI error. Throws if the call succeeded. */
export function refusalText({ ok, answer }: CniAnswer): string {
  if (ok) throw new Error(`the call succeeded: ${JSON.stringify(answer)}`);
  return `${answer?.msg}: ${answer?.details}`;
}

/** The arguments of the first command in the text that begins with `hedgerow START`. */
export function advisedArguments(
  text: string,
  start: string,
  placeholders: Placeholders = {},
): readonly string[] {
  const [, command] = new RegExp(`hedgerow (${start}[^\`"\\n]*)`).exec(text) ?? [];
  if (command === undefined) throw new Error(`"hedgerow ${start}" is not advised in: ${text}`);
  return Object.entries(placeholders)
    .reduce((filled, [word, value]) => filled.replaceAll(word, value), command)
    .split(' ');
}

/** Runs the advised command as printed, and expects it to succeed. */
export async function followAdvice(
  node: TestNode,
  text: string,
  start: string,
  placeholders: Placeholders = {},
): Promise<string> {
  const { code, stdout, stderr } = await node.cli(...advisedArguments(text, start, placeholders));
  expect(code, `${text}\n${stderr}`).toBe(0);
  return stdout + stderr;
}
