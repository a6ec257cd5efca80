/** What a check says. */

/** One thing that was looked at. */
export interface Finding {
  /** `problem`: something does not work. `warning`: it may not do what was meant. `skipped`: nobody could tell. */
  readonly level: 'problem' | 'warning' | 'ok' | 'skipped';
  readonly message: string;
  /** What to do, where the message does not say so. */
  readonly todo?: string;
}

/** A finding with the check that it comes from. */
export interface Diagnosed extends Finding {
  readonly check: string;
}

export const problem = (message: string, todo?: string): Finding => ({
  level: 'problem',
  message,
  ...(todo === undefined ? {} : { todo }),
});

export const warning = (message: string, todo?: string): Finding => ({
  ...problem(message, todo),
  level: 'warning',
});

export const fine = (message: string): Finding => ({ level: 'ok', message });

export const skipped = (message: string): Finding => ({ level: 'skipped', message });
