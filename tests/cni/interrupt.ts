// Kills or stops each verb at each of its file operations, and then runs each other verb, a withdrawal or a sweep. No
// address may have two owners, be released while its container lives, or remain after a DEL of all containers.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNode, type Node } from './attack.ts';
import {
  callSync,
  interrupter,
  type Operation,
  operationsOf,
  start,
  stoppedBelow,
} from './callPlugin.ts';
import type { NodeEvent } from './nodeEvent.ts';

/** What was there before, and what is interrupted then. */
export interface Scene {
  readonly before: readonly NodeEvent[];
  readonly event: NodeEvent;
}

export const scenes: readonly Scene[] = [
  { before: [], event: 'ADD a' },
  { before: ['ADD b', 'ADD a'], event: 'ADD a' },
  { before: ['ADD b', 'ADD a'], event: 'DEL a' },
  { before: ['ADD b', 'ADD a', 'drain'], event: 'DEL a' },
  { before: ['ADD b', 'ADD a'], event: 'CHECK a' },
  { before: ['ADD b', 'ADD a'], event: 'GC' },
  { before: ['ADD b', 'ADD a', 'lose b'], event: 'GC' },
  { before: ['ADD a'], event: 'STATUS' },
];

const others: readonly NodeEvent[] = [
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
const repairs: readonly (readonly NodeEvent[])[] = [
  ['DEL a'],
  ['ADD a'],
  ['late GC'],
  ['sweep'],
  ['withdraw', 'ADD c'],
];

/** The code of an ADD that is refused because a former one has its addresses. */
const alreadyAdded = 105;

/** One way to interrupt a call. */
export interface Case extends Scene {
  readonly signal: 'SIGKILL' | 'SIGSTOP';
  readonly operation: Operation;
  /** The events that run while the call is stopped, or after it was killed. */
  readonly followers: readonly NodeEvent[];
}

/** All cases of a scene, found by calling it once. `base`: where run directories may be made. */
export function casesOf(base: string, scene: Scene): readonly Case[] {
  const node = nodeAfter(base, scene.before);
  const operations = operationsOf(node.begin(scene.event), logPath());
  node.remove();
  if (operations.length < 8)
    throw new Error(`${scene.event} makes ${operations.length} calls only`);
  const caseOf = (
    signal: Case['signal'],
    operation: Operation,
    followers: readonly NodeEvent[],
  ): Case => ({ ...scene, signal, operation, followers });
  return operations.flatMap((operation) => [
    ...repairs.map((repair) => caseOf('SIGKILL', operation, repair)),
    ...others.map((other) => caseOf('SIGSTOP', operation, [other])),
  ]);
}

/** Plays a case and gives what is wrong afterwards. */
async function play(base: string, one: Case): Promise<readonly string[]> {
  const node = nodeAfter(base, one.before);
  try {
    const found = await (one.signal === 'SIGKILL' ? kill(node, one) : freeze(node, one));
    const { name, nth } = one.operation;
    const what = `after ${one.before}: ${one.event}, ${one.signal} at ${name} ${nth}, ${one.followers}`;
    return found.map((wrong) => `${what}: ${wrong}`);
  } finally {
    node.remove();
  }
}

/** Some cases at a time; all that is wrong, in words. */
export async function playAll(base: string, cases: readonly Case[]): Promise<readonly string[]> {
  const waiting = [...cases];
  const found: string[] = [];
  const worker = async (): Promise<void> => {
    for (let one = waiting.shift(); one !== undefined; one = waiting.shift())
      found.push(...(await play(base, one)));
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
  return found;
}

const atOnce = 3;
const logs = mkdtempSync(join(tmpdir(), 'hedgerow-strace-'));
process.on('exit', () => rmSync(logs, { recursive: true, force: true }));
let lastLog = 0;
function logPath(): string {
  return join(logs, `${lastLog++}`);
}

function nodeAfter(base: string, before: readonly NodeEvent[]): Node {
  const node = createNode(base);
  for (const event of before) node.prepare(event);
  return node;
}

function kill(node: Node, { event, operation, followers }: Case): readonly string[] {
  const log = logPath();
  const wrapper = interrupter(operation, 'SIGKILL', log);
  const ran = callSync({ ...node.begin(event), wrapper });
  node.oracle.ended(event, ran);
  rmSync(log, { force: true });
  const found = ran.status === null ? [...node.oracle.wrongs()] : ['it was not killed'];
  for (const one of followers) found.push(...callAlone(node, one));
  return [...found, ...node.oracle.wrongs(), ...node.repair()];
}

async function freeze(
  node: Node,
  { event, operation, followers }: Case,
): Promise<readonly string[]> {
  const log = logPath();
  const [verb, id = ''] = event.split(' ');
  const isAnswered = verb === 'ADD' && node.oracle.live().has(id);
  const call = node.begin(event);
  for (const other of followers)
    for (const id of quarrel(event, other, node)) node.oracle.contest(id);
  const wrapper = interrupter(operation, 'SIGSTOP', log);
  const { child, ended } = start({ ...call, wrapper });
  const pid = await stoppedBelow(child, log);
  const found: string[] = pid === undefined ? ['it did not stop'] : [];
  for (const other of followers) found.push(...callAlone(node, other));
  found.push(...node.oracle.wrongs());
  if (pid !== undefined) process.kill(pid, 'SIGCONT');
  const ran = await ended;
  rmSync(log, { force: true });
  node.oracle.ended(event, ran);
  const isAlone = followers.every((other) => /^STATUS|^CHECK|^sweep/.test(other));
  const isRefused = isAnswered && ran.answer?.['code'] === alreadyAdded;
  if (isAlone && (isAnswered ? !isRefused : ran.status !== 0))
    found.push(`${event} ended with ${ran.status}`);
  return [...found, ...node.oracle.wrongs(), ...node.repair()];
}

/**
 * Returns the containers whose calls the specification forbids to run at once. Only an ADD of a container that is being
 * added, deleted or collected may lose its addresses. If the container was added before, both ADDs are refused.
 */
function quarrel(event: NodeEvent, other: NodeEvent, node: Node): readonly string[] {
  const [verb = '', id = ''] = event.split(' ');
  const [otherVerb, otherId = ''] = other.split(' ');
  if (otherVerb !== 'ADD') return [];
  const isAdding = verb === 'ADD' && !node.oracle.live().has(id);
  const isSame = otherId === id && (isAdding || verb === 'DEL');
  const isCollected = verb === 'GC' && !node.oracle.live().has(otherId);
  return isSame || isCollected ? [otherId] : [];
}

/** An undisturbed call must succeed, because a stopped call blocks no other. */
function callAlone(node: Node, event: NodeEvent): readonly string[] {
  const [verb = '', id = ''] = event.split(' ');
  const isLive = node.oracle.live().has(id);
  const mustFail = (verb === 'CHECK' && !isLive) || (verb === 'ADD' && isLive);
  const mayFail = node.oracle.isContested(id);
  const ran = node.call(event);
  if (ran === undefined || mayFail || (ran.status === 0) !== mustFail) return [];
  // An ADD that was killed after it had all its addresses is indistinguishable from one that answered.
  if (verb === 'ADD' && ran.answer?.['code'] === alreadyAdded && node.hasAll(id)) return [];
  return [`${event} ended with ${ran.status}`];
}
