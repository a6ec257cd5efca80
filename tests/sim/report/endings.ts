// What ended each failed seed. A run cannot know that, so whoever closes a seed records it in endings.json.
import { readFileSync } from 'node:fs';

/** How a failed seed was closed: by a fix of the product, a corrected checker, or an exemption. */
export interface Ending {
  readonly by: 'a fix' | 'a corrected checker' | 'an exemption';
  /** One sentence on the cause. */
  readonly why: string;
}

/** The recorded endings, by seed. */
export function readEndings(): Readonly<Record<string, Ending>> {
  return JSON.parse(readFileSync(new URL('endings.json', import.meta.url), 'utf8'));
}

/** The sentence that follows a failure in the report. */
export function endingText(ending: Ending | undefined): string {
  return ending === undefined ? '**Still open.**' : `**Ended by ${ending.by}.** ${ending.why}`;
}
