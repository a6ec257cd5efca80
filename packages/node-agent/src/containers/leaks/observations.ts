/**
 * Stores where each claim's namespace was last observed, in the run directory, so that it survives a restart of the
 * agent. Losing the file is safe, because a claim whose namespace was never observed is never released.
 */
import { type Files, isClaimId, type RunPlace } from '@hedgerow/core/internal/claims';
import { eachInTurns } from '../../support/turns.ts';

/** An observation of a namespace at its path. */
export interface NamespaceObservation {
  /** Identifies the directory in which the namespace was mounted. */
  readonly directory: string;
  readonly inode: string;
  /** True if the observed namespace may be that of a later container at the same path. `markObservationDoubtful` sets it. */
  readonly isDoubtful: boolean;
}

const maxFileBytes = 16 * 1024 * 1024;

/** Reads where each claim's namespace was last observed, by claim id. Empty if nothing is stored. */
export async function readObservations(
  files: Files,
  place: RunPlace,
): Promise<Map<string, NamespaceObservation>> {
  const observations = new Map<string, NamespaceObservation>();
  await eachInTurns(readObservationsText(files, place).split('\n'), (line) => {
    const found = parseLine(line);
    if (found !== undefined) observations.set(...found);
  });
  return observations;
}

/** Reads the stored observation of one claim, without parsing the other lines. */
export function readObservation(
  files: Files,
  place: RunPlace,
  claim: string,
): NamespaceObservation | undefined {
  const text = `\n${readObservationsText(files, place)}\n`;
  const at = text.indexOf(`\n${claim} `) + 1;
  return at === 0 ? undefined : parseLine(text.slice(at, text.indexOf('\n', at)))?.[1];
}

function readObservationsText(files: Files, place: RunPlace): string {
  const read = files.readText(observationsPath(place), maxFileBytes);
  return typeof read === 'string' ? '' : read.text;
}

function parseLine(line: string): readonly [string, NamespaceObservation] | undefined {
  const match = /^([0-9a-f]+) (\d+:\d+) (\d+)( \?)?$/.exec(line);
  const [, claim = '', directory = '', inode = '', doubtFlag] = match ?? [];
  if (!isClaimId(claim)) return undefined;
  return [claim, { directory, inode, isDoubtful: doubtFlag !== undefined }];
}

/** Stores the namespace observations in the run directory, unless `observations` equals `before`. */
export async function writeObservations(
  files: Files,
  place: RunPlace,
  observations: ReadonlyMap<string, NamespaceObservation>,
  before: ReadonlyMap<string, NamespaceObservation>,
): Promise<void> {
  let isSame = observations.size === before.size;
  await eachInTurns(isSame ? observations : [], ([claim, observation]) => {
    isSame &&= areSameObservation(observation, before.get(claim));
  });
  if (isSame) return;
  const lines: string[] = [];
  await eachInTurns(observations, ([claim, observation]) =>
    lines.push(`${claim} ${formatObservation(observation)}\n`),
  );
  files.writeText(observationsPath(place), lines.join(''));
}

function areSameObservation(
  { directory, inode, isDoubtful }: NamespaceObservation,
  other: NamespaceObservation | undefined,
): boolean {
  return directory === other?.directory && inode === other.inode && isDoubtful === other.isDoubtful;
}

function formatObservation({ directory, inode, isDoubtful }: NamespaceObservation): string {
  return `${directory} ${inode}${isDoubtful ? ' ?' : ''}`;
}

function observationsPath(place: RunPlace): string {
  return `${place.boot}/seen`;
}
