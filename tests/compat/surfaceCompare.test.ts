// The comparer, on small modules and command lines before and after a change.
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { program } from '../generators/commandsPage.ts';
import { incompatibilities } from './surface/compare.ts';
import { documentedPart, unannounced } from './surface/documented.ts';
import { commandItems } from './surface/programs.ts';
import { shapeOfSchema } from './surface/shapes.ts';
import { TypeReader } from './surface/typeReader.ts';

const f = (signature: string) => `export declare function f${signature};`;
const T = (type: string) => `export type T = ${type};`;
const C = (members: string) => `export declare class C { ${members} }`;

const compatible = [
  [f('(): void'), `${f('(): void')} export const added = 1;`],
  [f('(a: string): void'), f('(renamed: string, b?: number): number')],
  [f('(a: string): void'), f('(a: string | number): void')],
  [f('(a: "x"): void'), f('(a: string): void')],
  [f('(a: { x: 1 }): void'), f('(a: { x?: 1; y?: 2 }): void')],
  [f('(a: string): void'), f('(a: number): void') + f('(a: string): void')],
  [f('(): string | undefined'), f('(): string')],
  [f('(on: (a: { x: 1 }) => void): void'), f('(on: (a: { x: 1; y: 2 }, b: 3) => void): void')],
  [T('{ a: string }'), 'export interface T { a: string; b: number }'],
  [T('{ is: "a" } | { is: "b" }'), T('{ is: "a" } | { is: "b" } | { is: "c" }')],
  [T('{ next?: T }'), T('{ next?: T; depth: number }')],
  [C('private a') + f('(c: C): void'), C('private a; b: 1') + f('(c: C): void')],
  ['export const limit = 1;', 'export const limit = 2;'],
  [C('private a; b(): void'), C('b(): void; c(): void')],
];

const incompatible = [
  [f('(): void'), 'export {};', 'export f of m is gone'],
  [T('1'), 'export {};', 'type T of m is gone'],
  [C(''), 'declare class C {} export type { C };', 'export C of m is gone'],
  [f('(a: string): void'), f('(a: number): void'), 'export f of m: (a) was string, is number'],
  [f('(a: string): void'), f('(a: "x"): void'), '(a) was string, is "x"'],
  [f('(a: unknown): void'), f('(a: string): void'), '(a) was unknown, is string'],
  [f('(a: 1 | 2): void'), f('(a: 1 | 3): void'), '(a) no longer has 2'],
  [f('(a: 1): void'), f('(): void'), '(a) is gone'],
  [f('(): void'), f('(a: 1): void'), '(a) is required now'],
  [f('(a?: 1): void'), f('(a: 1 | undefined): void'), '(a) is required now'],
  [f('(a: { x?: 1 }): void'), f('(a: { x: 1 }): void'), '(a).x is required now'],
  [f('(a: { x: 1 }): void'), f('(a: { x: 1; y: 1 }): void'), '(a).y is required now'],
  [f('(a: { x?: 1; y: 1 }): void'), f('(a: { y: 1 }): void'), '(a).x is gone'],
  [f('(): string'), f('(): string | undefined'), '() was string, is string | undefined'],
  [f('(): string'), f('(): Promise<string>'), '() was string, is Promise'],
  [f('(): Promise<{ a: 1 }[]>'), f('(): Promise<{ b: 1 }[]>'), '()[][].a is gone'],
  [f('(on: (a: { x: 1 }) => void): void'), f('(on: (a: {}) => void): void'), '(on)(a).x is gone'],
  [T('{ a: 1 }'), T('{ a?: 1 }'), '.a is optional now'],
  [T('{ code: 5 }'), T('{ code: 6 }'), '.code was 5, is 6'],
  [T('Record<string, string>'), T('Record<string, number>'), '[key] was string, is number'],
  [T('{ is: 1 } | { is: 2 }'), T('{ is: 1 } | { is: 3 }'), 'no longer has { is: 2 }'],
  [T('{ is: 1; a: {} } | { is: 2 }'), T('{ is: 1 } | { is: 2; a: {} }'), '.a is gone'],
  [T('{ next?: T; a: string }'), T('{ next?: T }'), 'type T of m: .a is gone'],
  [C('constructor()'), C('constructor(a: 1)'), 'export C of m: (a) is required now'],
  [C('m(): void'), C('private m(): void'), 'type C of m: .m is gone'],
];

describe('the compatibility check of exports', () => {
  const sources = [...compatible, ...incompatible].flatMap((row) => row.slice(0, 2));
  const files = new Map(sources.map((source, at) => [`/m${at}.ts`, source]));
  const options = { strict: true, lib: ['lib.es5.d.ts'], types: [] };
  const host = ts.createCompilerHost(options);
  host.readFile = (path) => files.get(path) ?? ts.sys.readFile(path);
  const compiled = ts.createProgram([...files.keys()], options, host);

  function surfaceOf(source: string) {
    const reader = new TypeReader(compiled);
    const items = new Map(reader.exportsOf('m', `/m${sources.indexOf(source)}.ts`));
    return { items, types: reader.types };
  }

  it.each(compatible)('%s may become %s', (before, after) => {
    expect(surfaceOf(before).items.size).toBeGreaterThan(0);
    expect(incompatibilities(surfaceOf(before), surfaceOf(after))).toEqual([]);
  });

  it.each(incompatible)('%s may not become %s', (before, after, fault) => {
    expect(incompatibilities(surfaceOf(before), surfaceOf(after)).join('\n')).toContain(fault);
  });
});

describe('the compatibility check', () => {
  const surfaceOf = (fields: Record<string, string>, ...titles: string[]) => ({
    items: new Map(titles.map((title) => [title, { use: 'read', shape: { ref: 'T' } } as const])),
    types: new Map([['T', { fields }]]),
  });

  it('guards only the exports and fields that the user docs show', () => {
    const before = surfaceOf({ shown: 'string', hidden: 'string' }, 'type A of m', 'type B of m');
    const released = documentedPart(before, new Set(['A', 'shown']));
    expect(incompatibilities(released, surfaceOf({}, 'type A of m'))).toEqual([
      'type A of m: .shown is gone',
    ]);
  });

  it('accepts only the breaks that the newest steps of the changelog name', () => {
    const steps = (text: string) => `## A release\n\n### Before you upgrade\n\n${text}\n\n`;
    const changelog = `${steps('`--old`, `open`, `size`')}### Added\n\n\`added\`\n\n${steps('`earlier`')}`;
    const announced = [
      'command hedgerow x: --old is gone',
      'export open of @hedgerow/core is gone',
      'type A of @hedgerow/core: .list[].size was number, is string',
    ];
    const others = ['added', 'earlier', 'size.unit'].map((path) => `type A of m: .${path} is gone`);
    expect(unannounced([...announced, ...others], changelog)).toEqual(others);
  });
});

describe('in the compatibility check, a command line', () => {
  function surfaceOf(usage: string, flags: string[], mandatory: string[] = []) {
    const command = program().command(usage);
    for (const flag of flags) command.option(flag);
    for (const flag of mandatory) command.requiredOption(flag);
    return { items: new Map(commandItems(command)), types: new Map() };
  }
  const before = surfaceOf('x <a>', ['-w, --watch']);

  it('may gain flags and optional arguments', () => {
    expect(incompatibilities(before, surfaceOf('x [a] [b]', ['-w, --watch', '--new']))).toEqual([]);
  });

  it.each([
    ['y <a>', ['-w, --watch'], [], ' is gone'],
    ['x <a>', [], [], ': --watch is gone'],
    ['x <a>', ['--watch'], [], ': -w is gone'],
    ['x <a>', ['-w, --watch <time>'], [], ': --watch was switch, is string'],
    ['x <a>', ['-w, --watch'], ['--key <file>'], ': --key is required now'],
    ['x <a> <b>', ['-w, --watch'], [], ': argument 2 is required now'],
  ])(
    'may not change to the usage %s with the flags %j, of which %j are mandatory',
    (usage, flags, mandatory, fault) => {
      const after = surfaceOf(usage, flags, mandatory);
      expect(incompatibilities(before, after)).toContain(`command hedgerow x${fault}`);
    },
  );
});

describe('the compatibility check of JSON schemas', () => {
  const mode = { enum: ['on', 'off'] };
  const size = { type: 'integer' };

  it.each([
    ['write', { mode, size }, ['mode'], []],
    ['write', { mode, size }, ['mode', 'size'], ['body: .size is required now']],
    ['write', { mode, size: { ...size, default: 1 } }, ['mode', 'size'], []],
    ['write', { mode: { enum: ['on'] } }, ['mode'], ['body: .mode no longer has "off"']],
    ['read', { mode, size }, ['mode', 'size'], []],
    ['read', { mode }, [], ['body: .mode is optional now']],
    ['read', { mode: size }, ['mode'], ['body: .mode was string, is number']],
    ['read', { size }, [], ['body: .mode is gone']],
  ] as const)(
    'when a %s schema changes to the properties %j and requires %j, reports %j',
    (use, properties, required, faults) => {
      const surfaceOf = (schema: object) => ({
        items: new Map([
          ['body', { use, shape: shapeOfSchema({ type: 'object', ...schema }, use) }],
        ]),
        types: new Map(),
      });
      const before = surfaceOf({ properties: { mode }, required: ['mode'] });
      expect(incompatibilities(before, surfaceOf({ properties, required }))).toEqual(faults);
    },
  );
});
