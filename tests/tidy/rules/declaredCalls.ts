import { posix } from 'node:path';
import { imports, isTest, type ProjectFile, packageSources, type Rule } from '../source.ts';
import { layeredFolders } from './layers.ts';

/** Every module may use these, so headers do not list them. */
const baseModules = new Set(['contract', 'state']);

/** Names in a header that are not compared with the imports. */
const ignoredNames = new Set([...baseModules, 'nobody']);

/** The header of a module's index lists the modules that it calls. This rule keeps the list true. */
export const declaredCalls: Rule = {
  says: "the header of a module's index.ts lists exactly the modules that it calls",
  check: (files) =>
    layeredFolders.flatMap(({ folder, isDirect }) =>
      isDirect ? [] : problemsIn(`${folder}/`, files),
    ),
};

function problemsIn(root: string, files: readonly ProjectFile[]): readonly string[] {
  const sources = packageSources(files).filter(({ path }) => path.startsWith(root));
  const indexFiles = sources.filter(({ path }) =>
    /^[a-z]+\/index\.ts$/i.test(path.slice(root.length)),
  );
  return indexFiles.flatMap((indexFile) => {
    const moduleName = moduleOf(root, indexFile.path);
    const [, mayCall = ''] = /^ \* May call: (.*)\.$/m.exec(indexFile.text) ?? [];
    if (baseModules.has(moduleName) || mayCall.startsWith('all modules')) return [];
    // "setup, runtime, and the folders beside `agent/`" names two modules.
    const [names = ''] = mayCall.split(';');
    const named = names
      .split(', ')
      .filter((name) => /^[a-z]+$/.test(name) && !ignoredNames.has(name));
    const called = importedModules(moduleName, root, sources);
    if (named.sort().join() === called.join()) return [];
    return [
      `${indexFile.path}:3: it calls ${called.join(', ') || 'no module'}: write "May call: ..."`,
    ];
  });
}

function moduleOf(root: string, path: string): string {
  return path.slice(root.length).split('/')[0] ?? '';
}

/** The sibling modules whose index this module imports. */
function importedModules(
  moduleName: string,
  root: string,
  sources: readonly ProjectFile[],
): readonly string[] {
  const called = sources
    .filter(({ path }) => moduleOf(root, path) === moduleName && !isTest(path))
    .flatMap((file) => imports(file).map(({ from }) => posix.join(posix.dirname(file.path), from)))
    .filter((path) => path.startsWith(root) && path.endsWith('/index.ts'))
    .map((path) => moduleOf(root, path));
  return [...new Set(called)]
    .filter((each) => each !== moduleName && !baseModules.has(each))
    .sort();
}
