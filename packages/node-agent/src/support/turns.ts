/**
 * Runs long synchronous work in slices, so that the agent answers guardians and plugins meanwhile. A turn of the event loop runs one
 * slice, however many scans are under way. Slices are counted, not timed, so a busy machine cuts them in the same places.
 */
import { setImmediate as immediate } from 'node:timers/promises';
import { realTimers, type Timers } from './timers.ts';

/** Work that may be interrupted at each `yield`. Anything may change there, including the run directory. */
export type Steps<T> = Generator<void, T>;

/**
 * The number of steps in one slice, where a step is at most about ten file operations. A higher value delays other
 * work, and a lower one makes a scan on a busy agent take longer.
 */
export const stepsPerTurn = 64;

let lastTurn: Promise<void> = Promise.resolve();

/** Waits for a later turn of the event loop. Concurrent callers resume in separate turns. */
export function nextTurn(): Promise<void> {
  lastTurn = lastTurn.then(() => immediate());
  return lastTurn;
}

/** Runs the steps in slices. The first slice runs during the call, so short work is done when it returns. */
export function runInTurns<T>(steps: Steps<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const runSlice = (): void => {
      for (let count = 0; count < stepsPerTurn; count += 1) {
        const step = steps.next();
        if (step.done) {
          resolve(step.value);
          return;
        }
      }
      nextTurn().then(runSlice).catch(reject);
    };
    runSlice();
  });
}

/** Calls `visit` for each item, one step each. */
export function eachInTurns<T>(items: Iterable<T>, visit: (item: T) => void): Promise<void> {
  return runInTurns(forEachSteps(items, visit));
}

function* forEachSteps<T>(items: Iterable<T>, visit: (item: T) => void): Steps<void> {
  for (const item of items) {
    visit(item);
    yield;
  }
}

const itemsSortedPerTurn = 2048;

/** Returns a sorted copy. The built-in sort merges two sorted halves in linear time, so no turn does more than one pass. */
export async function sortInTurns<T>(
  items: readonly T[],
  compare: (one: T, other: T) => number,
): Promise<T[]> {
  if (items.length <= itemsSortedPerTurn) return items.toSorted(compare);
  const middle = Math.floor(items.length / 2);
  const first = await sortInTurns(items.slice(0, middle), compare);
  const second = await sortInTurns(items.slice(middle), compare);
  await nextTurn();
  return first.concat(second).sort(compare);
}

/** Runs all steps without interruption. */
export function runAllSteps<T>(steps: Steps<T>): T {
  for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
}

/** The number of rows that one step serializes. They take about as long as a step of file operations. */
const rowsPerStep = 16;

/**
 * Returns the bytes of `JSON.stringify(value)`, computed in slices because 10,000 rows take tens of milliseconds. It
 * slices a long array, whether that is the value or one of its fields. Such arrays must not change meanwhile.
 */
export function jsonInTurns(value: unknown): Promise<Buffer<ArrayBuffer>> {
  return runInTurns(serialize(value));
}

function* serialize(value: unknown): Steps<Buffer<ArrayBuffer>> {
  const chunks: Buffer[] = [];
  const add = (text: string): void => void chunks.push(Buffer.from(text));
  if (isLongArray(value)) yield* addRows(value, add);
  else if (typeof value === 'object' && value?.constructor === Object) {
    add('{');
    for (const [key, field] of Object.entries(value)) {
      const text: string | undefined = isLongArray(field) ? '' : JSON.stringify(field);
      if (text === undefined) continue;
      add(`${chunks.length === 1 ? '' : ','}${JSON.stringify(key)}:${text}`);
      if (isLongArray(field)) yield* addRows(field, add);
    }
    add('}');
  } else add(JSON.stringify(value) ?? '');
  return Buffer.concat(chunks);
}

function isLongArray(value: unknown): value is readonly unknown[] {
  return Array.isArray(value) && value.length > rowsPerStep;
}

function* addRows(rows: readonly unknown[], add: (text: string) => void): Steps<void> {
  for (let at = 0; at < rows.length; at += rowsPerStep) {
    const text = JSON.stringify(rows.slice(at, at + rowsPerStep));
    add(`${at === 0 ? '[' : ','}${text.slice(1, -1)}`);
    yield;
  }
  add(']');
}

/** Coalesces the calls within one turn of the event loop into one later call of `action`. */
export function oncePerTurn(
  action: () => void,
  soon: Timers['soon'] = realTimers.soon,
): () => void {
  let isScheduled = false;
  return () => {
    if (isScheduled) return;
    isScheduled = true;
    soon(() => {
      isScheduled = false;
      action();
    });
  };
}
