/**
 * What the agent remembers of a foreign machine, and for how long.
 *
 * One answer withholds an address, but a container can answer for a moment after its address was released. So only a machine that
 * answers a second time is remembered while it is silent.
 */
import { parseAddress } from '@hedgerow/core/address';
import * as z from 'zod';
import { type NeighbourTarget, targetOf } from './kernel.ts';

/** A machine that uses an address of this node. Times are wall-clock milliseconds. */
export interface Machine extends NeighbourTarget {
  readonly pool: string;
  readonly mac: string;
  /** When the machine last answered; 0 for a static entry of the neighbour table. */
  readonly seenAtMs: number;
  /** From this time on, a further answer confirms that the machine exists. Absent once it is confirmed. */
  readonly confirmFromMs?: number;
}

/** The least time between a foreign machine's first answer and the second, which confirms that it exists. */
export const confirmDelayMs = 2_000;
/**
 * Replaces `confirmDelayMs` if the agent lacks permission to reprobe neighbour entries. The kernel then takes up to 53 s to
 * expire one.
 */
export const slowConfirmDelayMs = 60_000;
/** The interval between probes of a foreign machine that is confirmed to exist. */
const recheckIntervalMs = 3_600_000;
/** How long the address of a confirmed foreign machine stays withheld after its last answer. */
export const retentionMs: number = 24 * recheckIntervalMs;

/**
 * Updates what is known of a foreign machine after an answer. `delayMs` is the time until a further answer can confirm
 * a new machine.
 */
export function recordAnswer(
  known: Machine | undefined,
  observed: Omit<Machine, 'confirmFromMs'>,
  delayMs: number,
): Machine {
  const confirmFromMs = known === undefined ? observed.seenAtMs + delayMs : known.confirmFromMs;
  const isConfirmed = confirmFromMs === undefined || observed.seenAtMs >= confirmFromMs;
  return isConfirmed ? observed : { ...observed, confirmFromMs };
}

/** True if a foreign machine that has not answered counts as gone, so that its address can be allocated again. */
export function isMachineGone({ confirmFromMs, seenAtMs }: Machine, nowMs: number): boolean {
  return confirmFromMs !== undefined || nowMs - seenAtMs >= retentionMs;
}

/** True if it is time to probe this foreign machine again. */
export function isProbeDue(machine: Machine, probedAtMs: number, nowMs: number): boolean {
  const intervalMs = machine.confirmFromMs === undefined ? recheckIntervalMs : confirmDelayMs;
  return Math.abs(nowMs - Math.max(probedAtMs, machine.seenAtMs)) >= intervalMs;
}

const machinesSchema = z.array(
  z.object({
    text: z.string(),
    device: z.string(),
    pool: z.string(),
    mac: z.string(),
    seenAtMs: z.number().min(0).max(8e15),
    confirmFromMs: z.number().optional(),
  }),
);

/** Encodes the machines as JSON, for the database. */
export function formatMachines(machines: readonly Machine[]): string {
  return JSON.stringify(machines.map(({ address, ...rest }) => rest));
}

/** Reads what `formatMachines` wrote. Undefined if the text is anything else. */
export function parseMachines(json: string): readonly Machine[] | undefined {
  try {
    return machinesSchema
      .parse(JSON.parse(json))
      .flatMap(({ text, device, confirmFromMs, ...rest }) => {
        const address = parseAddress(text);
        const confirmFromField = confirmFromMs === undefined ? {} : { confirmFromMs };
        return address.ok
          ? [{ ...targetOf(address.value, device), ...rest, ...confirmFromField }]
          : [];
      });
  } catch {
    return undefined;
  }
}
