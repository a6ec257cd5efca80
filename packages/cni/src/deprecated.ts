/** Lets `main` accept the `Port` interface of release 0.1.0, which had fewer methods. */
import { main as run } from './main.ts';
import type { Port } from './port.ts';

/** @deprecated Use `Port`, which adds `nowMs`, `append` and a result of `answer`. */
export interface MinimalPort extends Omit<Port, 'answer' | 'append' | 'nowMs'> {
  /** Writes to standard output. The answer counts as delivered unless this returns false. */
  answer(text: string): unknown;
}

/**
 * Runs one request and returns the exit status: 0, or 1 with an error on standard output. Without a verb it describes
 * itself and reads nothing.
 */
export function main(port: Port | MinimalPort): number {
  return run(completePort(port));
}

/**
 * Supplies the methods that an older port lacks. Without `append`, the plugin records no timings. Without `nowMs`, it
 * measures a wait by the time that it has slept.
 */
function completePort(port: MinimalPort & Partial<Pick<Port, 'append' | 'nowMs'>>): Port {
  let sleptMs = 0;
  const addedMethods: Partial<Port> = {
    answer: (text) => port.answer(text) !== false,
    append: (path, line) => port.append?.(path, line),
    nowMs: () => port.nowMs?.() ?? sleptMs,
    sleepMs(ms) {
      sleptMs += ms;
      port.sleepMs(ms);
    },
  };
  // Use a proxy, because copying the port would lose its methods if it is a class instance.
  return new Proxy(addedMethods as Port, {
    get(target, key) {
      const value: unknown = Reflect.get(Object.hasOwn(target, key) ? target : port, key);
      return typeof value === 'function' ? value.bind(port) : value;
    },
  });
}
