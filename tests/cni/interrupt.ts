// Kills or stops each verb at each of its file operations, and then runs each other verb, a withdrawal or a sweep. No
// address may have two owners, be released while its container lives, or remain after a DEL of all containers.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNode, type Node } from './attack.ts';
import {
  callSync,
  type Operation,
  start,
  straceInjector,
  traceOperations,
  waitForStoppedPid,
} from './callPlugin.ts';
import type { NodeEvent } from './nodeEvent.ts';

/** What was there before, and what is interrupted then. */
export interface Scenario {
  readonly before: readonly NodeEvent[];
  readonly event: NodeEvent;
}

export const scenarios: readonly Scenario[] = [
  { before: [], event: 'ADD a' },
  { before: ['ADD b', 'ADD a'], event: 'ADD a' },
  { before: ['ADD b', 'ADD a'], event: 'DEL a' },
  { before: ['ADD b', 'ADD a', 'drain'], event: 'DEL a' },
  { before: ['ADD b', 'ADD a'], event: 'CHECK a' },
  { before: ['ADD b', 'ADD a'], event: 'GC' },
  { before: ['ADD b', 'ADD a', 'lose b'], event: 'GC' },
  { before: ['ADD a'], event: 'STATUS' },
];

const concurrentEvents: readonly NodeEvent[] = [
  'ADD a',
  'ADD b',
  'ADD c',
  'DEL a',
  'DEL b',
  'CHECK a',
  'CHECK b',
  'GC',
  'late GC',
  'STATUS',
  'sweep',
  'withdraw',
];

/** The events that may follow a killed call. */
const eventsAfterKill: readonly (readonly NodeEvent[])[] = [
  ['DEL a'],
  ['ADD a'],
  ['late GC'],
  ['sweep'],
  ['withdraw', 'ADD c'],
];

/** The code of an ADD that is refused because a former one has its addresses. */
const alreadyAddedCode = 105;

/** One way to interrupt a call. */
export interface Case extends Scenario {
  readonly signal: 'SIGKILL' | 'SIGSTOP';
  readonly operation: Operation;
  /** The events that run while the call is stopped, or after it was killed. */
  readonly followers: readonly NodeEvent[];
}

/** All cases of a scene, found by calling it once. `base`: where run directories may be made. */
export function casesOf(base: string, scenario: Scenario): readonly Case[] {
  const node = prepareNode(base, scenario.before);
  const operations = traceOperations(node.begin(scenario.event), logPath());
  node.remove();
  if (operations.length < 8)
    throw new Error(`${scenario.event} makes ${operations.length} calls only`);
  const caseOf = (
    signal: Case['signal'],
    operation: Operation,
    followers: readonly NodeEvent[],
  ): Case => ({ ...scenario, signal, operation, followers });
  return operations.flatMap((operation) => [
    ...eventsAfterKill.map((repair) => caseOf('SIGKILL', operation, repair)),
    ...concurrentEvents.map((other) => caseOf('SIGSTOP', operation, [other])),
  ]);
}

/** Plays a case and gives what is wrong afterwards. */
async function runCase(base: string, testCase: Case): Promise<readonly string[]> {
  const node = prepareNode(base, testCase.before);
  try {
    const violations = await (testCase.signal === 'SIGKILL'
      ? runKillCase(node, testCase)
      : runStopCase(node, testCase));
    const { name, nth } = testCase.operation;
    const label = `after ${testCase.before}: ${testCase.event}, ${testCase.signal} at ${name} ${nth}, ${testCase.followers}`;
    return violations.map((violation) => `${label}: ${violation}`);
  } finally {
    node.remove();
  }
}

/** Some cases at a time; all that is wrong, in words. */
export async function runCases(base: string, cases: readonly Case[]): Promise<readonly string[]> {
  const waiting = [...cases];
  const violations: string[] = [];
  const worker = async (): Promise<void> => {
    for (let testCase = waiting.shift(); testCase !== undefined; testCase = waiting.shift())
      violations.push(...(await runCase(base, testCase)));
  };
  await Promise.all(Array.from({ length: concurrency }, worker));
  return violations;
}

const concurrency = 3;
const logs = mkdtempSync(join(tmpdir(), 'hedgerow-strace-'));
process.on('exit', () => rmSync(logs, { recursive: true, force: true }));
let lastLog = 0;
function logPath(): string {
  return join(logs, `${lastLog++}`);
}

function prepareNode(base: string, before: readonly NodeEvent[]): Node {
  const node = createNode(base);
  for (const event of before) node.prepare(event);
  return node;
}

function runKillCase(node: Node, { event, operation, followers }: Case): readonly string[] {
  const log = logPath();
  const wrapper = straceInjector(operation, 'SIGKILL', log);
  const result = callSync({ ...node.begin(event), wrapper });
  node.oracle.ended(event, result);
  rmSync(log, { force: true });
  const violations = result.status === null ? [...node.oracle.wrongs()] : ['it was not killed'];
  for (const one of followers) violations.push(...callUndisturbed(node, one));
  return [...violations, ...node.oracle.wrongs(), ...node.repair()];
}

async function runStopCase(
  node: Node,
  { event, operation, followers }: Case,
): Promise<readonly string[]> {
  const log = logPath();
  const [verb, id = ''] = event.split(' ');
  const isAlreadyAdded = verb === 'ADD' && node.oracle.live().has(id);
  const call = node.begin(event);
  for (const other of followers)
    for (const id of conflictingIds(event, other, node)) node.oracle.contest(id);
  const wrapper = straceInjector(operation, 'SIGSTOP', log);
  const { child, ended } = start({ ...call, wrapper });
  const pid = await waitForStoppedPid(child, log);
  const violations: string[] = pid === undefined ? ['it did not stop'] : [];
  for (const other of followers) violations.push(...callUndisturbed(node, other));
  violations.push(...node.oracle.wrongs());
  if (pid !== undefined) process.kill(pid, 'SIGCONT');
  const result = await ended;
  rmSync(log, { force: true });
  node.oracle.ended(event, result);
  const isUndisturbed = followers.every((other) => /^STATUS|^CHECK|^sweep/.test(other));
  const isRefused = isAlreadyAdded && result.answer?.['code'] === alreadyAddedCode;
  if (isUndisturbed && (isAlreadyAdded ? !isRefused : result.status !== 0))
    violations.push(`${event} ended with ${result.status}`);
  return [...violations, ...node.oracle.wrongs(), ...node.repair()];
}

/**
 * Returns the containers whose calls the specification forbids to run at once. Only an ADD of a container that is being
 * added, deleted or collected may lose its addresses. If the container was added before, both ADDs are refused.
 */
function conflictingIds(event: NodeEvent, other: NodeEvent, node: Node): readonly string[] {
  const [verb = '', id = ''] = event.split(' ');
  const [otherVerb, otherId = ''] = other.split(' ');
  if (otherVerb !== 'ADD') return [];
  const isAdding = verb === 'ADD' && !node.oracle.live().has(id);
  const isSame = otherId === id && (isAdding || verb === 'DEL');
  const isCollected = verb === 'GC' && !node.oracle.live().has(otherId);
  return isSame || isCollected ? [otherId] : [];
}

/** An undisturbed call must succeed, because a stopped call blocks no other. */
function callUndisturbed(node: Node, event: NodeEvent): readonly string[] {
  const [verb = '', id = ''] = event.split(' ');
  const isLive = node.oracle.live().has(id);
  const mustFail = (verb === 'CHECK' && !isLive) || (verb === 'ADD' && isLive);
  const mayFail = node.oracle.isContested(id);
  const result = node.call(event);
  if (result === undefined || mayFail || (result.status === 0) !== mustFail) return [];
  // An ADD that was killed after it had all its addresses is indistinguishable from one that answered.
  if (verb === 'ADD' && result.answer?.['code'] === alreadyAddedCode && node.hasAll(id)) return [];
  return [`${event} ended with ${result.status}`];
}
