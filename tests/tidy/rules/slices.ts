import { child, children, nameOf, nodes, packageSources, problem, type Rule } from '../source.ts';

const clusterDir = 'packages/core/src/cluster/';

/** These create a slice at its first use, and return it writable. */
const accessors = new Set<string | undefined>(['checkpointState', 'handoverState']);

/** Only its own module writes a slice of the state. No other makes it writable, and none exports it so. */
export const ownSlices: Rule = {
  says: 'each module of the reducer writes only its own slice of the state',
  check: (files) =>
    packageSources(files).flatMap((file) => {
      const moduleName = file.path.startsWith(clusterDir)
        ? file.path.slice(clusterDir.length).split('/')[0]
        : '';
      return nodes(file).flatMap(({ node }) => {
        if (node.type === 'ExportSpecifier' && accessors.has(nameOf(child(node, 'exported'))))
          return [problem(file, node.start, 'a writable slice must stay in its module')];
        const isCall = node.type === 'CallExpression';
        if (!isCall || nameOf(child(node, 'callee')) !== 'sliceOf') return [];
        const slice = nameOf(children(node, 'arguments')[1]);
        if (slice === moduleName) return [];
        return [problem(file, node.start, `call a function of ${slice}, which owns that slice`)];
      });
    }),
};
