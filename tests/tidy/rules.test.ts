// Each structure rule reports its violations, and accepts valid code.

import { expect, it } from 'vitest';
import { rules } from './rules/all.ts';
import type { ProjectFile } from './source.ts';

/** Files by path. */
type Files = Readonly<Record<string, string>>;

/** `bad`: each is one violation. `good`: none. */
interface Examples {
  readonly bad: readonly Files[];
  readonly good: readonly Files[];
}

const core = (text: string): Files => ({ 'packages/core/src/x/a.ts': text });
const inAgent = (text: string, path = 'store/a.ts'): Files => ({
  [`packages/node-agent/src/${path}`]: text,
});
const test = (text: string): Files => ({ 'tests/x/a.test.ts': text });
const knows = (file: string, other: string): Files => ({ [file]: `import '${other}';` });

const agentImport = (path: string, other: string): Files => inAgent(`import '${other}';`, path);
const inMember = (text: string): Files => inAgent(text, 'member/tasks/a.ts');

const examples: Readonly<Record<keyof typeof rules, Examples>> = {
  corePurity: {
    bad: [
      core('const t = Date.now();'),
      core('const t = new Date();'),
      core('const r = Math.random();'),
      core("import { readFileSync } from 'node:fs';"),
      core('async function f() {}'),
      core('type Later = Promise<number>;'),
      core('function f() { setTimeout(f, 1); }'),
      core('const log = console;'),
      core("const fs = require('fs');"),
      core('const x = process.env;'),
      core('const x = globalThis;'),
    ],
    good: [
      core('const s = "Date.now() and await"; // process, console'),
      core('const r = Math.max(1, 2); const o = { process: 1 }; const p = o.process;'),
      { 'packages/core/src/x/a.test.ts': 'const t = Date.now();' },
      { 'packages/node-agent/src/a.ts': 'const t = Date.now();' },
    ],
  },
  importDirection: {
    bad: [
      core("import { a } from '@hedgerow/cni';"),
      core("import { a } from '../../../cni/src/a.ts';"),
      core("export { a } from '@hedgerow/core/address';"),
      { 'packages/cni/src/a.ts': "import type { a } from '@hedgerow/node-agent';" },
      { 'packages/cni/src/a.ts': "const a = await import('@hedgerow/node-agent');" },
      { 'packages/node-agent/src/a.ts': "import { a } from '@hedgerow/cni/b';" },
    ],
    good: [
      core("import { a } from '../y/index.ts'; import { z } from 'zod';"),
      { 'packages/cni/src/a.ts': "import { a } from '@hedgerow/core/internal/claims';" },
      { 'packages/node-agent/src/b/a.ts': "import { a } from '@hedgerow/core'; import '../c.ts';" },
    ],
  },
  declaredCalls: {
    bad: [
      { 'packages/core/src/cluster/blocks/index.ts': '/**\n * May call: writes.\n */' },
      {
        'packages/core/src/cluster/blocks/index.ts': '/**\n * May call: nobody.\n */',
        'packages/core/src/cluster/blocks/a.ts': "import { a } from '../writes/index.ts';",
      },
    ],
    good: [
      {
        'packages/core/src/cluster/blocks/index.ts': '/**\n * May call: writes.\n */',
        'packages/core/src/cluster/blocks/a.ts':
          "import { a } from '../writes/index.ts'; import type { b } from '../state/index.ts'; import { c } from '../../book/index.ts';",
      },
      { 'packages/core/src/cluster/reducer/index.ts': '/**\n * May call: all modules.\n */' },
    ],
  },
  memberImports: {
    bad: [
      {
        'packages/node-agent/src/entries/openRanges.ts': "await import('../library/a.ts');",
        'packages/node-agent/src/library/a.ts': "import { a } from '../dns/a.ts';",
      },
      {
        'packages/node-agent/src/entries/openIpam.ts':
          "import { a } from '../containers/createHost.ts';",
      },
      {
        'packages/node-agent/src/entries/openIpam.ts': "await import('../containers/leaks/a.ts');",
      },
    ],
    good: [
      {
        'packages/node-agent/src/entries/openIpam.ts':
          "import type { a } from '../dns/a.ts'; await import('../containers/createHost.ts');",
        'packages/node-agent/src/containers/createHost.ts': "import { a } from './leaks/a.ts';",
      },
    ],
  },
  layerOrder: {
    bad: [
      { 'packages/core/src/cluster/state/a.ts': "import { a } from '../writes/index.ts';" },
      { 'packages/core/src/cluster/blocks/a.ts': "import type { a } from '../members/index.ts';" },
      { 'packages/core/src/cluster/commit/a.ts': "import { a } from '../register/own.ts';" },
      { 'packages/core/src/cluster/attic/a.ts': 'export {};' },
      agentImport('network/a.ts', '../cli/a.ts'),
      agentImport('network/a.ts', './doctor/a.ts'),
      agentImport('network/a.ts', '../dns/a.ts'),
      agentImport('network/routes/routes.ts', '../../api/a.ts'),
      agentImport('containers/a.ts', '../network/a.ts'),
      agentImport('containers/routes.ts', '../cli/a.ts'),
      agentImport('member/setup/a.ts', '../../cli/a.ts'),
      agentImport('member/status/a.ts', '../tasks/a.ts'),
    ],
    good: [
      {
        'packages/core/src/cluster/commit/a.ts':
          "import { a } from '../register/index.ts'; import { b } from './b.ts'; import { c } from '../../address/index.ts';",
      },
      { 'packages/core/src/cluster/state/a.test.ts': "import { a } from '../reducer/index.ts';" },
      { 'packages/core/src/cluster/index.ts': "export { a } from './reducer/step.ts';" },
      agentImport('network/a.ts', '../containers/a.ts'),
      agentImport('network/doctor/a.ts', '../../cli/a.ts'),
      agentImport('ipam/names/routes.ts', '../../api/a.ts'),
    ],
  },
  frameImports: {
    bad: [
      agentImport('cli/a.ts', '../network/setup/a.ts'),
      agentImport('map/a.ts', '../ipam/a.ts'),
    ],
    good: [
      agentImport('cli/commands/all.ts', '../../ipam/commands/a.ts'),
      agentImport('cli/a.ts', '../member/a.ts'),
    ],
  },
  dnsImports: {
    bad: [
      agentImport('runtimes/docker/a.ts', '../../dns/names.ts'),
      agentImport('network/doctor/a.ts', '../../dns/doctor/a.ts'),
      inAgent("await import('../../dns/a.ts');", 'cli/commands/status.ts'),
    ],
    good: [
      agentImport('cli/doctor/diagnose.ts', '../../dns/doctor/checks.ts'),
      agentImport('dns/doctor/a.ts', '../names.ts'),
    ],
  },
  memberFeatures: {
    bad: [
      inMember("import type { A } from '../../containers/a.ts';"),
      inMember("await import('../../library/a.ts');"),
      agentImport('member/a.ts', '../index.ts'),
    ],
    good: [inMember("import '../feature.ts'; import '../../support/a.ts'; import 'zod';")],
  },
  memberKinds: {
    bad: [
      inMember('parts.host?.routes.update();'),
      inMember('if (isNeverHost(parts)) stop();'),
      inMember("if (kind !== 'peer') stop();"),
      inMember("switch (kind) { case 'replica': stop(); }"),
    ],
    good: [
      inMember("send({ kind }); if (endpoint.host === host || kind === 'grant') stop();"),
      inMember("if ((await queryKind(parts, other))?.kind === 'peer') stop();"),
      inAgent("if (kind === 'peer') stop();", 'ranges/a.ts'),
    ],
  },
  ownSlices: {
    bad: [
      { 'packages/core/src/cluster/commit/a.ts': "sliceOf(turn.state, 'writes').queue = [];" },
      { 'packages/core/src/testing/a.ts': "sliceOf(state, 'blocks').quarantined = true;" },
      {
        'packages/core/src/cluster/handover/index.ts':
          "export { handoverState } from './common.ts';",
      },
    ],
    good: [
      { 'packages/core/src/cluster/writes/a.ts': "sliceOf(turn.state, 'writes').queue = [];" },
      { 'packages/core/src/cluster/commit/a.test.ts': "sliceOf(state, 'writes').queue = [];" },
    ],
  },
  importNames: {
    bad: [core("import { a } from './b';"), core("import { a } from './b.js';")],
    good: [core("import { a } from './b.ts';")],
  },
  indexPresence: {
    bad: [core('')],
    good: [{ ...core(''), 'packages/core/src/x/index.ts': '' }, { 'packages/cni/src/x/a.ts': '' }],
  },
  namedExports: {
    bad: [
      { 'packages/core/src/x/index.ts': "export * from './a.ts';" },
      { 'packages/core/src/x/index.ts': 'export const a = 1;' },
      { 'packages/core/src/x/index.ts': 'start();' },
    ],
    good: [
      {
        'packages/core/src/x/index.ts':
          "export { a } from './a.ts'; export type { B } from './b.ts';",
      },
    ],
  },
  fileWrites: {
    bad: [
      inAgent("import { readFileSync, rmSync as remove } from 'node:fs';"),
      inAgent("import { writeFile } from 'node:fs/promises';"),
      inAgent("import fs from 'fs';"),
      inAgent("await import('node:fs');"),
      inAgent("process.getBuiltinModule('node:fs');"),
      inAgent("openSync(path, 'w');"),
      inAgent("import { renameSync, writeSync } from 'node:fs';", 'cli/io.ts'),
    ],
    good: [
      inAgent("import { openSync, type Stats } from 'node:fs'; openSync(path, 'r');"),
      inAgent("import { rmSync } from 'node:fs';", 'support/disk.ts'),
      inAgent("import { rmSync } from 'node:fs';", 'containers/rundir/a.ts'),
    ],
  },
  folderCycles: {
    bad: [
      { ...knows('tests/a/x.ts', '../b/y.ts'), ...knows('tests/b/y.ts', '../a/z.ts') },
      {
        ...knows('scripts/a/x.mjs', '../b/y.mjs'),
        ...knows('scripts/b/y.mjs', '../c/d/z.mjs'),
        ...knows('scripts/c/z.mjs', '../a/x.mjs'),
      },
      { ...agentImport('cli/a.ts', '../dns/a.ts'), ...agentImport('dns/a.ts', '../cli/b.ts') },
    ],
    good: [
      {
        ...agentImport('cli/a.ts', '../dns/commands/a.ts'),
        ...agentImport('dns/commands/a.ts', '../../cli/b.ts'),
      },
      { ...knows('tests/a/x.ts', '../top.ts'), ...knows('tests/top.ts', './a/x.ts') },
      {
        ...knows('packages/cni/src/a/x.test.ts', '../b/y.ts'),
        ...knows('packages/cni/src/b/y.ts', '../a/x.ts'),
      },
    ],
  },
  noAny: {
    bad: [core('const a: any = 1;'), test('const a = [] as readonly any[];')],
    good: [core('const any = "any"; // any')],
  },
  noFlags: {
    bad: [
      core("const s = 'start it with --alone';"),
      {
        'packages/node-agent/src/store/a.ts':
          'const s = `$' + '{x} or choose another with --state`;',
      },
    ],
    good: [
      core("const s = 'start it with `alone`'; // --alone"),
      { 'packages/node-agent/src/cli/a.ts': "const s = 'say --yes';" },
    ],
  },
  noSilencing: {
    bad: [
      core('// biome-ignore lint/style/x'),
      core('// @ts-ignore'),
      core('// @ts-expect-error because'),
      core('/* biome-ignore-all lint: x */'),
    ],
    good: [core('// biome-ignore lint/style/x: the field calls it so')],
  },
  noSkips: {
    bad: [
      test("it.skip('a', f);"),
      test("describe.only('a', f);"),
      test("it.concurrent.only('a', f);"),
      test("it.todo('a');"),
      test("describe.skipIf(!isRoot)('a', f);"),
    ],
    good: [
      test("import { requires } from '../support/requires.ts'; it.skipIf(requires({}))('a', f);"),
      test('const skip = iterator.skip(1); // it.skip('),
    ],
  },
  numberedNotes: {
    bad: [core(`// ${'TO'}${'DO'}: later`), { 'docs/a.md': `${'FIX'}${'ME'} this` }],
    good: [core(`// ${'TO'}${'DO'} #12: later`)],
  },
  noRegistryHosts: {
    bad: [
      { 'pnpm-lock.yaml': `  tarball: https://${'regis'}${'try'}.example/a.tgz` },
      { '.npmrc': `x=${'regis'}${'try'}.example.org` },
      { '.ci/run': `echo deb http://${'deb'}.example/debian` },
    ],
    good: [
      core('registry.set(member, estate); // a registry. And more'),
      { 'pnpm-lock.yaml': 'a: 1' },
    ],
  },
  links: {
    bad: [{ 'docs/a.md': '[x](b.md)' }, { 'README.md': '<img src="docs/a.svg">' }],
    good: [
      {
        'docs/a.md': '[x](../README.md#top) [y](https://x.y/z) [z](#here) [d](.)',
        'README.md': '',
      },
    ],
  },
  moduleHeaders: {
    bad: [core("import './b.ts';\n\nexport const a = 1;")],
    good: [
      core('// Says.\nconst a = 1;'),
      core("import './b.ts';\n\n/** Says. */\nexport const a = 1;"),
    ],
  },
  docstrings: {
    bad: [
      {
        'packages/core/src/x/index.ts': "export { a } from './a.ts';",
        ...core('// no docstring\nexport function a(): void {}'),
      },
    ],
    good: [
      {
        'packages/core/src/x/index.ts': "export { a } from './a.ts';",
        ...core('/** Does. */\nexport function a(): void {}\nexport function inner(): void {}'),
      },
    ],
  },
};

const cases = Object.entries(rules).map(([name, rule]) => ({
  name,
  rule,
  ...examples[name as keyof typeof rules],
}));

it.each(cases)('the rule $name reports each violation once', ({ rule, bad }) => {
  for (const files of bad)
    expect(rule.check(project(files)), JSON.stringify(files)).toHaveLength(1);
});

it.each(cases)('the rule $name accepts valid code', ({ rule, good }) => {
  for (const files of good) expect(rule.check(project(files))).toEqual([]);
});

function project(files: Files): readonly ProjectFile[] {
  return Object.entries(files).map(([path, text]) => ({ path, text }));
}
