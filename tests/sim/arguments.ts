// Parses the arguments of `npm run sim`. A mistake throws a one-line error before anything runs.
import { existsSync, readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { checkFaults, type Faults, type Script } from '@hedgerow/core/testing';

const options = {
  seed: { type: 'string', default: '1' },
  nodes: { type: 'string' },
  rounds: { type: 'string', default: '10' },
  hours: { type: 'string', default: '1' },
  steps: { type: 'string' },
  faults: { type: 'string' },
  for: { type: 'string' },
  shrink: { type: 'string', default: '2m' },
  checkpoints: { type: 'string' },
  replay: { type: 'string' },
  claims: { type: 'boolean', default: false },
  main: { type: 'boolean', default: false },
  night: { type: 'boolean', default: false },
  'name-log': { type: 'boolean', default: false },
  'node-group': { type: 'boolean', default: false },
  strict: { type: 'boolean', default: false },
  trace: { type: 'boolean', default: false },
  help: { type: 'boolean', default: false },
} as const;

/** What a command says. `forMs`: 0 is one seed. */
export interface Arguments {
  readonly seed: number;
  readonly nodes: number;
  readonly hours: number;
  readonly steps: number | undefined;
  readonly faults: Faults | undefined;
  readonly forMs: number;
  /** The time limit for shrinking. 0: no shrinking. */
  readonly shrinkMs: number;
  /** Entries between two checkpoints. */
  readonly checkpoints: number | undefined;
  /** What `--replay` names. */
  readonly script: Script | undefined;
  readonly claims: boolean;
  readonly main: boolean;
  readonly 'name-log': boolean;
  readonly 'node-group': boolean;
  /** How often `--node-group` replaces every node. */
  readonly rounds: number;
  /** Fails on what a documented limit excuses. */
  readonly strict: boolean;
  readonly trace: boolean;
  readonly help: boolean;
}

/** Reads them. */
export function readArguments(args: readonly string[]): Arguments {
  const { values, tokens } = parseArgs({ args: [...args], options, tokens: true });
  checkCombination(tokens.flatMap((token) => (token.kind === 'option' ? [token.name] : [])));
  const {
    checkpoints,
    faults,
    for: duration,
    hours,
    nodes = values['node-group'] ? '50' : '5',
    replay,
    rounds,
    seed,
    shrink,
    steps,
    ...flags
  } = values;
  return {
    ...flags,
    main: flags.main || flags.night,
    seed: parseNumber('seed', seed, 0),
    nodes: parseNumber('nodes', nodes, flags['node-group'] ? 2 : 1),
    rounds: parseNumber('rounds', rounds, 1),
    hours: parseNumber('hours', hours, 0),
    steps: steps === undefined ? undefined : parseNumber('steps', steps, 1),
    faults: faults === undefined ? undefined : parseFaults(faults),
    forMs: duration === undefined ? 0 : parseDuration('for', duration),
    shrinkMs: shrink === '0' ? 0 : parseDuration('shrink', shrink),
    checkpoints: checkpoints === undefined ? undefined : parseNumber('checkpoints', checkpoints, 1),
    script: replay === undefined ? undefined : readScript(replay),
  };
}

/** The flags that another flag leaves without effect. */
const overridden: Readonly<Record<string, readonly string[]>> = {
  main: ['nodes', 'hours', 'faults'],
  night: ['nodes', 'hours', 'faults'],
  'name-log': [
    'nodes',
    'hours',
    'steps',
    'faults',
    'shrink',
    'checkpoints',
    'replay',
    'claims',
    'main',
    'night',
    'strict',
  ],
  'node-group': [
    'hours',
    'steps',
    'faults',
    'shrink',
    'checkpoints',
    'replay',
    'claims',
    'main',
    'night',
    'name-log',
    'strict',
    'trace',
  ],
  replay: ['seed', 'nodes', 'hours', 'steps', 'faults', 'for', 'shrink'],
};

function checkCombination(flags: readonly string[]): void {
  if (flags.includes('rounds') && !flags.includes('node-group'))
    throw new Error('--rounds needs --node-group');
  for (const name of flags) {
    const other = overridden[name]?.find((each) => flags.includes(each));
    if (other !== undefined) throw new Error(`--${name} determines the run: leave out --${other}`);
  }
}

function parseNumber(name: string, text: string, min: number): number {
  const allowsFraction = name === 'hours';
  const pattern = allowsFraction ? /^\d*\.?\d+$/ : /^\d+$/;
  if (pattern.test(text) && Number(text) >= min) return Number(text);
  throw new Error(
    `--${name} ${text}: write a ${allowsFraction ? '' : 'whole '}number of at least ${min}`,
  );
}

function parseFaults(text: string): Faults {
  try {
    return checkFaults(JSON.parse(text) as Faults);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new Error(`--faults ${text}: write rates by name as JSON, '{"lose":0.1}'`);
  }
}

function parseDuration(name: string, text: string): number {
  const [, amount, unit] = /^(\d+)(s|m|h)$/.exec(text) ?? [];
  const unitMs = { s: 1_000, m: 60_000, h: 3_600_000 }[unit ?? ''];
  if (unitMs === undefined) throw new Error(`--${name} ${text}: write 30s, 10m or 2h`);
  return Number(amount) * unitMs;
}

function readScript(path: string): Script {
  if (!existsSync(path))
    throw new Error(`--replay ${path}: no such file. A failing run writes one and prints its name`);
  const { script } = JSON.parse(readFileSync(path, 'utf8')) as { readonly script?: Script };
  if (script === undefined)
    throw new Error(`--replay ${path}: the file does not contain a stored run`);
  return script;
}
