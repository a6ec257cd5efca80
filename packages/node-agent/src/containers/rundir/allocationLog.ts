/**
 * Moves the run directory's queue of allocations and releases into the agent's log. A killed agent may repeat lines, but skips none.
 * `changes.batchPath` is the batch in progress. `changes.logged` lets a restarted agent name the holder of a released address.
 */
import * as fs from 'node:fs';
import { formatAddress } from '@hedgerow/core/address';
import type { RunPlace } from '@hedgerow/core/internal/claims';
import {
  changesPath,
  durableNetwork,
  maxAppendFileBytes,
  parseAddressName,
} from '@hedgerow/core/internal/claims';
import type { Log } from '../../contract/log.ts';
import type { Steps } from '../../support/turns.ts';

const gapMessages = {
  start: 'the allocation log starts: a reboot releases addresses without a line',
  full: 'the allocation log has a gap: its queue filled up before the agent read it',
  lost: 'the allocation log has a gap: its queue was removed, damaged or unwritable',
  unreported:
    'the allocation log has a gap: a plugin or driver is outdated, was killed, or could not write',
} as const;

const linePattern =
  /^(\d{1,15}) (\S+) ([0-9a-f]{16,64})(?: (\S+) ([^\s/]+)\/([^\s:]+):(\S+) (".*"))?$/s;

/** An allocation or release that a plugin has queued for the agent's log. */
interface AllocationChange {
  readonly line: string;
  readonly atMs: number;
  /** The address as a file name. */
  readonly key: string;
  readonly claim: string;
  /** The fields to log. Absent in a release. */
  readonly holder?: Readonly<Record<string, unknown>>;
}

function parseChange(line: string): AllocationChange | undefined {
  const [, ms, key = '', claim = '', pool, network, container, ifname, quoted] =
    linePattern.exec(line) ?? [];
  const parsed = parseAddressName(key);
  if (parsed === undefined) return undefined;
  const change = { line, atMs: Number(ms), key, claim };
  if (quoted === undefined) return change;
  try {
    const [address, name] = [formatAddress(parsed), JSON.parse(quoted) || container];
    return { ...change, holder: { address, name, pool, network, container, interface: ifname } };
  } catch {
    return undefined;
  }
}

function readLines(path: string): readonly string[] {
  return fs.existsSync(path) ? fs.readFileSync(path, 'utf8').split('\n').filter(Boolean) : [];
}

/** Logs the allocations and releases that plugins queue. Its methods throw if the run directory cannot be written. */
export class AllocationLog {
  /** The logged allocations that have no logged release, by `AllocationChange.key`. */
  readonly allocations: Map<string, Pick<AllocationChange, 'claim' | 'line'>> = new Map();
  /** The time of each recent release, by address. `auditAllocationLog` removes the entries from before its previous run. */
  readonly releasedMs: Map<string, number> = new Map();
  /** True if the next audit must compare every holder with the log, as at the start or after lines were lost. */
  needsFullAudit = true;
  /**
   * A fingerprint of the claims from the last time that `auditAllocationLog` compared them with this log. It is undefined if
   * they differed. While the fingerprint stays the same, the comparison can be skipped.
   */
  lastFingerprint: string | undefined;
  readonly #queuePath: string;
  readonly #log: Log;
  #unsaved: string[] = [];
  #savedLines = 0;
  #lastMs: number | undefined;

  constructor(place: RunPlace, log: Log) {
    this.#queuePath = changesPath(place);
    this.#log = log;
  }

  /** Creates the queue, and reads what earlier agents of this boot have logged. */
  *open(): Steps<void> {
    if (!fs.existsSync(this.#queuePath))
      this.#create(fs.existsSync(`${this.#queuePath}.logged`) ? 'lost' : 'start');
    for (const line of readLines(`${this.#queuePath}.logged`)) {
      const change = parseChange(line);
      if (change !== undefined) this.#remember(change);
      this.#savedLines += 1;
      yield;
    }
  }

  /**
   * Logs the queued lines that the previous call set aside, because their writers have finished by now. Then sets aside
   * the current queue for the next call.
   */
  *drain(): Steps<void> {
    const [queue, batchPath] = [this.#queuePath, `${this.#queuePath}.taken`];
    const batch = fs.lstatSync(batchPath, { throwIfNoEntry: false });
    if (batch !== undefined) {
      let isDamaged = false;
      for (const line of readLines(batchPath)) {
        if (!this.record(line)) isDamaged = true;
        yield;
      }
      if (batch.size >= maxAppendFileBytes) this.reportGap('full');
      else if (isDamaged) this.reportGap('lost');
    }
    try {
      if (this.#unsaved.length > 0) this.#save();
    } finally {
      if (batch !== undefined) fs.unlinkSync(batchPath);
    }
    const size = fs.lstatSync(queue, { throwIfNoEntry: false })?.size;
    if (size === undefined) this.#create('lost');
    else if (size > 0) {
      // Link and then rename, so that the queue's path exists at every moment.
      fs.writeFileSync(`${queue}.new`, '', { mode: 0o600 });
      fs.linkSync(queue, batchPath);
      fs.renameSync(`${queue}.new`, queue);
    }
  }

  /**
   * Logs the allocation or release that a queued line describes. It skips an allocation that is already logged, and a
   * release without a logged allocation, as after a failed ADD. Returns false if the line is malformed.
   */
  record(line: string, inferred?: true): boolean {
    const change = parseChange(line);
    if (change === undefined) return false;
    const { atMs, key, claim, holder } = change;
    const previous = this.allocations.get(key);
    const isLogged = previous?.claim === claim;
    if (holder ? isLogged : !isLogged) return true;
    if (holder && previous) this.record(`${atMs} ${key} ${previous.claim}`, true);
    const code = holder ? 'allocated' : 'released';
    const fields = holder ?? parseChange(previous?.line ?? '')?.holder;
    const at = new Date(atMs).toISOString();
    // Skip durable addresses. They outlast their claims, so `DurableAddresses` logs them instead.
    if (fields?.['network'] !== durableNetwork)
      this.#log.info({ code, at, ...fields, ...(inferred && { inferred }) }, `address ${code}`);
    if (!holder && !inferred) this.releasedMs.set(key, atMs);
    this.#remember(change);
    this.#unsaved.push(line);
    return true;
  }

  /** Reports that lines may be missing from `sinceMs` until now. */
  reportGap(cause: keyof typeof gapMessages, sinceMs: number | undefined = this.#lastMs): void {
    const since = sinceMs === undefined ? {} : { since: new Date(sinceMs).toISOString() };
    const level = cause === 'start' ? 'info' : 'warn';
    this.#log[level]({ code: 'allocation-gap', cause, ...since }, gapMessages[cause]);
    this.needsFullAudit = true;
  }

  #create(cause: 'start' | 'lost'): void {
    fs.writeFileSync(this.#queuePath, '', { flag: 'wx', mode: 0o600 });
    this.reportGap(cause);
  }

  #remember({ key, claim, line, holder, atMs }: AllocationChange): void {
    if (holder) this.allocations.set(key, { claim, line });
    else this.allocations.delete(key);
    this.#lastMs = atMs;
  }

  /** Appends the newly logged lines to `changes.logged`, and rewrites that file once most of it is obsolete. */
  #save(): void {
    const [path, added] = [`${this.#queuePath}.logged`, this.#unsaved.splice(0)];
    this.#savedLines += added.length;
    if (this.#savedLines <= 2 * this.allocations.size + 1000) {
      fs.appendFileSync(path, `\n${added.join('\n')}`);
      return;
    }
    fs.writeFileSync(
      `${path}.new`,
      [...this.allocations.values()].map(({ line }) => line).join('\n'),
    );
    fs.renameSync(`${path}.new`, path);
    this.#savedLines = this.allocations.size;
  }
}
