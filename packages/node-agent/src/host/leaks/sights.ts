/**
 * Stores where each claim's namespace was last observed, in the run directory, so that it survives a restart of the
 * agent. Losing the file is safe, because a claim whose namespace was never observed is never released.
 */
import { type Files, isClaimId, type RunPlace } from '@hedgerow/core/claims';
import { eachInTurns } from '../../support/turns.ts';

/** An observation of a namespace at its path. */
export interface Sight {
  /** Identifies the directory in which the namespace was mounted. */
  readonly directory: string;
  readonly inode: string;
  /** True if the observed namespace may be that of a later container at the same path. `noteDoubt` sets it. */
  readonly isDoubtful: boolean;
}

const maxBytes = 16 * 1024 * 1024;

/** Reads where each claim's namespace was last observed, by claim id. Empty if nothing is stored. */
export async function readSights(files: Files, place: RunPlace): Promise<Map<string, Sight>> {
  const sights = new Map<string, Sight>();
  await eachInTurns(readAll(files, place).split('\n'), (line) => {
    const found = parseLine(line);
    if (found !== undefined) sights.set(...found);
  });
  return sights;
}

/** Reads the stored observation of one claim, without parsing the other lines. */
export function readSight(files: Files, place: RunPlace, claim: string): Sight | undefined {
  const text = `\n${readAll(files, place)}\n`;
  const at = text.indexOf(`\n${claim} `) + 1;
  return at === 0 ? undefined : parseLine(text.slice(at, text.indexOf('\n', at)))?.[1];
}

function readAll(files: Files, place: RunPlace): string {
  const read = files.readText(pathOf(place), maxBytes);
  return typeof read === 'string' ? '' : read.text;
}

function parseLine(line: string): readonly [string, Sight] | undefined {
  const match = /^([0-9a-f]+) (\d+:\d+) (\d+)( \?)?$/.exec(line);
  const [, claim = '', directory = '', inode = '', doubt] = match ?? [];
  if (!isClaimId(claim)) return undefined;
  return [claim, { directory, inode, isDoubtful: doubt !== undefined }];
}

/** Stores the namespace observations in the run directory, unless `sights` equals `before`. */
export async function writeSights(
  files: Files,
  place: RunPlace,
  sights: ReadonlyMap<string, Sight>,
  before: ReadonlyMap<string, Sight>,
): Promise<void> {
  let isSame = sights.size === before.size;
  await eachInTurns(isSame ? sights : [], ([claim, sight]) => {
    isSame &&= areSame(sight, before.get(claim));
  });
  if (isSame) return;
  const lines: string[] = [];
  await eachInTurns(sights, ([claim, sight]) => lines.push(`${claim} ${textOf(sight)}\n`));
  files.writeText(pathOf(place), lines.join(''));
}

function areSame({ directory, inode, isDoubtful }: Sight, other: Sight | undefined): boolean {
  return directory === other?.directory && inode === other.inode && isDoubtful === other.isDoubtful;
}

function textOf({ directory, inode, isDoubtful }: Sight): string {
  return `${directory} ${inode}${isDoubtful ? ' ?' : ''}`;
}

function pathOf(place: RunPlace): string {
  return `${place.boot}/seen`;
}
