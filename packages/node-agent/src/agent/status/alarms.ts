/** A node's alarms, as other members may ask for them: CBOR `[[code, message], ...]`. They are only for display. */
import type { MemberId } from '@hedgerow/core/crypto';
import { decode, encode } from 'cborg';
import * as z from 'zod';
import type { NodeAlarm } from '../../contract/status.ts';
import type { Parts } from '../runtime/parts.ts';
import { statusOf } from './reports.ts';

/** At three bytes a character, these fit a frame of 64 KiB. */
const [maxAlarms, maxMessage] = [24, 800];

const shape = z.array(z.tuple([z.string().max(32), z.string().max(maxMessage)])).max(maxAlarms);

/** What this node answers. */
export function alarmsToTell(parts: Parts): Uint8Array {
  return encodeAlarms(statusOf(parts, new Set()).alarms);
}

/** If there are too many, the first alarm of each code is among those kept. */
export function encodeAlarms(alarms: readonly NodeAlarm[]): Uint8Array {
  const codes = [...new Set(alarms.map(({ code }) => code))];
  const firsts = codes.flatMap((code) => alarms.find((each) => each.code === code) ?? []);
  const kept = [...new Set([...firsts, ...alarms])].slice(0, maxAlarms);
  return encode(kept.map(({ code, message }) => [code, message.slice(0, maxMessage)]));
}

/** Undefined for malformed bytes. */
export function readAlarms(bytes: Uint8Array): readonly NodeAlarm[] | undefined {
  try {
    return shape
      .parse(decode(bytes, { strict: true }))
      .map(([code, message]) => ({ code, message }));
  } catch {
    return undefined;
  }
}

/** The alarms of a member; undefined if it is unknown, unreachable, or of a release that does not report them. */
export async function askAlarms(
  parts: Parts,
  member: MemberId,
): Promise<readonly NodeAlarm[] | undefined> {
  if (member === parts.shell.state.member) return readAlarms(alarmsToTell(parts));
  if (!parts.env.replica.members.has(member)) return undefined;
  const answer = await parts.transport.askAlarms(member);
  return answer && readAlarms(answer);
}
