// `npm run package`: packages that need nothing on the machine that they are installed on.
//
//   npm run package                          all kinds for all processors that can be built for here, into dist/packages
//   npm run package -- --only deb --arch x64 some of them; each may be repeated
import { parseArgs } from 'node:util';
import { Failure, log } from '../setup/progress.mjs';
import { type Kind, kinds, makePackages, whyNotBuildable } from './makePackages.ts';
import { targets } from './targets.ts';

const usage = `usage: npm run package -- [--only ${kinds.join('|')}]... [--arch ${targets
  .map(({ arch }) => arch)
  .join('|')}]... [--compression 0-9]`;

// Directories in the packages must not get their modes from the builder's umask.
process.umask(0o022);
process.exitCode = await main(process.argv.slice(2));

async function main(args: readonly string[]): Promise<number> {
  if (args.includes('--help')) {
    process.stdout.write(`${usage}\n`);
    return 0;
  }
  const options = parseOptions(args);
  if (typeof options === 'string') {
    process.stderr.write(`${options}\n${usage}\n`);
    return 2;
  }
  try {
    await makePackages(options);
    return 0;
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    process.stderr.write(`\n${error.message}\n`);
    return 1;
  }
}

function parseOptions(args: readonly string[]): Parameters<typeof makePackages>[0] | string {
  const repeatable = { type: 'string', multiple: true } as const;
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        only: repeatable,
        arch: repeatable,
        compression: { type: 'string', default: '6' },
      },
    });
    const { only = [...kinds], arch = buildableArchs(), compression } = values;
    const unknown = only.find((name) => !kinds.some((kind) => kind === name));
    if (unknown !== undefined) return `There is no kind of package "${unknown}".`;
    const chosen = targets.filter((target) => arch.includes(target.arch));
    if (chosen.length < new Set(arch).size)
      return `Packages cannot be built for ${arch.join(', ')}.`;
    if (!/^\d$/.test(compression)) return '--compression must be a digit from 0 to 9.';
    return { only: only as readonly Kind[], targets: chosen, compression: Number(compression) };
  } catch (error) {
    return (error as Error).message;
  }
}

/** Processors for which packages can be made here. Says what is left out, and why. */
function buildableArchs(): readonly string[] {
  return targets.flatMap((target) => {
    const missing = whyNotBuildable(target);
    if (missing !== undefined) log(`Skipped: ${missing}.`);
    return missing === undefined ? [target.arch] : [];
  });
}
