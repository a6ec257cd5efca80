// Reads the JSON log of a test node's agent.
import { readFileSync } from 'node:fs';
import type { TestNode } from './testNode.ts';

/** The lines in which `field` has this value. */
export function logLines(
  { place }: TestNode,
  field: string,
  value: string,
): readonly Record<string, string>[] {
  const lines = readFileSync(place.logFile, 'utf8').match(/^\{.*\}$/gm) ?? [];
  return lines.map((line) => JSON.parse(line)).filter((each) => each[field] === value);
}
