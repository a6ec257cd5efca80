import { posix } from 'node:path';
import { imports, problem, type Rule } from '../source.ts';

const source = 'packages/node-agent/src';
/** What a replica or a peer loads. */
const entries = ['openIpam.ts', 'openRanges.ts'].map((file) => `${source}/entries/${file}`);
/** The ways to the code of a host, which only an `import()` may take. */
const hostEntries = [
  'containers/createHost.ts',
  'migration/orphans.ts',
  'migration/watchMigrations.ts',
].map((file) => `${source}/${file}`);

/** The folders below `source` whose code inspects or changes the machine. */
const hostFolders = [
  'containers/lan',
  'containers/leaks',
  'containers/networks',
  'dns',
  'kubernetes',
  'network',
  'runtimes',
];

function isHostCode(path: string): boolean {
  // The local API of any member lists these routes, which only call the agent's methods.
  if (path === `${source}/dns/routes.ts`) return false;
  return (
    hostEntries.includes(path) ||
    hostFolders.some((folder) => path.startsWith(`${source}/${folder}/`))
  );
}

/** A library member cannot touch its machine, because it loads no code that does. */
export const memberImports: Rule = {
  says: 'openIpam and openRanges reach the code of a host only through the import() of its entries',
  check(files) {
    const byPath = new Map(files.map((file) => [file.path, file]));
    const reached = new Set(entries);
    const problems: string[] = [];
    for (const path of reached) {
      const file = byPath.get(path);
      if (file === undefined) continue;
      for (const { from, node } of imports(file)) {
        const isType = node['importKind'] === 'type' || node['exportKind'] === 'type';
        if (isType || !/^\..*\.ts$/.test(from)) continue;
        const target = posix.join(posix.dirname(path), from);
        if (!isHostCode(target)) reached.add(target);
        else if (!hostEntries.includes(target) || node.type !== 'ImportExpression')
          problems.push(
            problem(file, node.start, `import ${from} only in code that a host loads on demand`),
          );
      }
    }
    return problems;
  },
};
