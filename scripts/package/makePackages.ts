// Builds the requested packages. Each appears complete or not at all.

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { findProgram, TARGETS } from '../plugin/quickjs.mjs';
import { dist, root } from '../setup/paths.mjs';
import { Failure, log, runQuietly, step } from '../setup/progress.mjs';
import { writePayload } from './contents/payload.ts';
import { writeArchive } from './formats/archive.ts';
import type { Build } from './formats/build.ts';
import { writeDebianPackage } from './formats/debianPackage.ts';
import { writeImage } from './formats/image.ts';
import { packLibraries, writeProgramsTarball } from './formats/npmPackages.ts';
import type { Target } from './targets.ts';

/** Kinds of packages. */
export const kinds = ['tar', 'deb', 'oci', 'npm', 'libraries'] as const;
export type Kind = (typeof kinds)[number];
/** Kinds that are made once for each processor. */
type NativeKind = Exclude<Kind, 'libraries'>;

/** What to make. */
export interface PackageOptions {
  readonly only: readonly Kind[];
  readonly targets: readonly Target[];
  /** 0 (none, for tests) to 9. */
  readonly compression: number;
  /** dist/packages by default. */
  readonly out?: string;
}

/** Builds on what `npm run build` left, and gives the paths of the packages. Throws a Failure that says why not. */
export async function makePackages(options: PackageOptions): Promise<readonly string[]> {
  const out = options.out ?? join(dist, 'packages');
  mkdirSync(out, { recursive: true });
  const paths: string[] = [];
  const only = options.only.filter((kind) => kind !== 'libraries');
  for (const target of only.length === 0 ? [] : options.targets) {
    if (target.arch !== process.arch) await crossBuildPlugin(target);
    const work = join(out, `.${target.arch}.${process.pid}`);
    try {
      paths.push(...(await packageTarget(target, work, out, only, options.compression)));
    } finally {
      rmSync(work, { recursive: true, force: true });
    }
  }
  if (options.only.includes('libraries'))
    paths.push(...(await step('packing the libraries', () => packLibraries(out))));
  for (const path of paths) log(`  ${path} (${Math.ceil(statSync(path).size / 1e6)} MB)`);
  writeChecksums(out);
  return paths;
}

async function packageTarget(
  target: Target,
  work: string,
  out: string,
  only: readonly NativeKind[],
  compression: number,
): Promise<readonly string[]> {
  const { version } = JSON.parse(
    readFileSync(join(root, 'packages/node-agent/package.json'), 'utf8'),
  );
  const date = sourceDate();
  const name = `hedgerow-${version}-linux-${target.arch}`;
  const tree = join(work, name);
  const parts = await writePayload(tree, target, { version, date });
  const build: Build = { target, version, date, tree, parts, work, compression };
  const makers: Readonly<
    Record<NativeKind, readonly [string, (file: string) => Promise<unknown>]>
  > = {
    tar: [
      `${name}.tar.gz`,
      (file) => writeArchive(file, { folder: work, name, date, compression }),
    ],
    deb: [`hedgerow_${version}_${target.debian}.deb`, (file) => writeDebianPackage(file, build)],
    oci: [`${name}.oci.tar`, (file) => writeImage(file, build)],
    npm: [`${name}.tgz`, (file) => writeProgramsTarball(file, build)],
  };
  const paths: string[] = [];
  for (const kind of only) {
    const [file, make] = makers[kind];
    await step(`packing ${file}`, () => make(join(work, file)));
    renameSync(join(work, file), join(out, file));
    paths.push(join(out, file));
  }
  return paths;
}

/** What is missing here to make packages for this processor; undefined where nothing is. */
export function whyNotBuildable({ arch }: Target): string | undefined {
  if (arch === process.arch) return undefined;
  if (arch !== 'arm64')
    return `packages for ${arch} can only be built on a machine of that architecture`;
  if (findProgram(TARGETS.arm64.compiler) !== undefined) return undefined;
  return `packages for arm64 need ${TARGETS.arm64.compiler} (Debian: apt-get install gcc-aarch64-linux-gnu libc6-dev-arm64-cross)`;
}

/** The build makes the plugin for this processor; that for arm64 can be made anywhere, that for x64 only there. */
async function crossBuildPlugin(target: Target): Promise<void> {
  const { arch } = target;
  const missing = whyNotBuildable(target);
  if (missing !== undefined) throw new Failure(`Nothing was built: ${missing}.`);
  const script = join(root, 'scripts', 'buildPlugin.mjs');
  await step(`building the plugin for ${arch}`, () =>
    runQuietly(process.execPath, [script, `--${arch}`]),
  );
}

/** Seconds since 1970 of the last commit, or as the variable says that all reproducible builds use. */
function sourceDate(): number {
  const override = process.env['SOURCE_DATE_EPOCH'];
  const git = spawnSync('git', ['log', '-1', '--format=%ct'], { cwd: root, encoding: 'utf8' });
  const date = Number(override ?? git.stdout);
  // A tree without its history: the packages of one day must do.
  return date > 0 ? date : Math.floor(Date.now() / 86_400_000) * 86_400;
}

/** `sha256sum --check` reads it. */
function writeChecksums(out: string): void {
  const names = readdirSync(out).filter((name) => name.startsWith('hedgerow'));
  const lines = names.sort().map((name) => {
    const sum = createHash('sha256')
      .update(readFileSync(join(out, name)))
      .digest('hex');
    return `${sum}  ${name}\n`;
  });
  writeFileSync(join(out, 'SHA256SUMS'), lines.join(''));
}
