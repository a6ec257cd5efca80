import { posix } from 'node:path';
import { imports, problem, type Rule } from '../source.ts';

const source = 'packages/node-agent/src';
/** What a replica or a peer loads. */
const entries = ['index.ts', 'agent/createAgent.ts'].map((file) => `${source}/${file}`);
/** The one way to the code of a host, which only an `import()` may take. */
const hostEntry = `${source}/agent/createHost.ts`;

/** `member/machine/` only reads the name, the ids and the addresses of the machine, which every member needs. */
function isHostCode(path: string): boolean {
  return path === hostEntry || (path.startsWith(`${source}/host/`) && !path.includes('/machine/'));
}

/** A library member cannot touch its machine, because it loads no code that does. */
export const memberImports: Rule = {
  says: 'the code of all kinds of agent reaches host/ only through the import() of createHost.ts',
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
        else if (target !== hostEntry || node.type !== 'ImportExpression')
          problems.push(problem(file, node.start, `reach ${from} through parts.host`));
      }
    }
    return problems;
  },
};
