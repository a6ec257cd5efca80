// Reads numeric constants from the source, so that a module need not export one only for a test of the docs.
import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { runInNewContext } from 'node:vm';

const root = fileURLToPath(new URL('../../', import.meta.url));
const sources = globSync('packages/*/src/**/*.ts', { cwd: root });

/** The value of `const NAME = ...`, given as `folder/file.ts NAME`. Throws unless exactly one such constant is plain arithmetic. */
export function readConstant(where: string): number {
  const [file = '', name = ''] = where.split(' ');
  const declaration = new RegExp(`^(?:export )?const ${name}(?:: number)? = ([\\d_ *]+);`, 'm');
  const found = sources
    .filter((path) => path.endsWith(`/${file}`))
    .flatMap((path) => declaration.exec(readFileSync(root + path, 'utf8'))?.[1] ?? []);
  if (found.length !== 1) throw new Error(`${found.length} numeric constants match "${where}"`);
  return runInNewContext(found.join(''));
}

const units: Readonly<Record<string, number>> = {
  '': 1,
  '%': 0.01,
  ms: 1,
  s: 1_000,
  seconds: 1_000,
  m: 60_000,
  min: 60_000,
  minutes: 60_000,
  h: 3_600_000,
  hours: 3_600_000,
  d: 86_400_000,
  days: 86_400_000,
  KiB: 2 ** 10,
  MiB: 2 ** 20,
};

/** The figures in a text, in order: times in milliseconds, sizes in bytes and percentages as shares. Link targets and code have none. */
export function parseFigures(text: string): readonly number[] {
  const prose = text.replaceAll(/\]\([^)]*\)|`[^`]*`/g, '');
  const figure =
    /(\d+(?:,\d{3})*(?:\.\d+)?) ?(%|(?:ms|s|seconds|m|min|minutes|h|hours|d|days|[KM]iB)\b)?/g;
  return Array.from(
    prose.matchAll(figure),
    ([, digits = '', unit = '']) => Number(digits.replaceAll(',', '')) * (units[unit] ?? 1),
  );
}
