import { posix } from 'node:path';
import { imports, isTest, type ProjectFile, packageSources, type Rule } from '../source.ts';
import { houses } from './rooms.ts';

/** Every module may use these, so headers do not list them. */
const cellar = new Set(['contract', 'state']);

/** Names in a header that are not compared with the imports. */
const others = new Set([...cellar, 'nobody']);

/** The header of a module's index lists the modules that it calls. This rule keeps the list true. */
export const roomCards: Rule = {
  says: "the header of a module's index.ts lists exactly the modules that it calls",
  check: (files) =>
    houses.flatMap(({ folder, isDirect }) => (isDirect ? [] : problemsIn(`${folder}/`, files))),
};

function problemsIn(house: string, files: readonly ProjectFile[]): readonly string[] {
  const inside = packageSources(files).filter(({ path }) => path.startsWith(house));
  const doors = inside.filter(({ path }) => /^[a-z]+\/index\.ts$/i.test(path.slice(house.length)));
  return doors.flatMap((door) => {
    const moduleName = moduleOf(house, door.path);
    const [, card = ''] = /^ \* May call: (.*)\.$/m.exec(door.text) ?? [];
    if (cellar.has(moduleName) || card.startsWith('all modules')) return [];
    // "setup, runtime, and the folders beside `agent/`" names two modules.
    const [names = ''] = card.split(';');
    const named = names.split(', ').filter((name) => /^[a-z]+$/.test(name) && !others.has(name));
    const called = calledBy(moduleName, house, inside);
    if (named.sort().join() === called.join()) return [];
    return [`${door.path}:3: it calls ${called.join(', ') || 'no module'}: write "May call: ..."`];
  });
}

function moduleOf(house: string, path: string): string {
  return path.slice(house.length).split('/')[0] ?? '';
}

/** The sibling modules whose index this module imports. */
function calledBy(
  moduleName: string,
  house: string,
  inside: readonly ProjectFile[],
): readonly string[] {
  const called = inside
    .filter(({ path }) => moduleOf(house, path) === moduleName && !isTest(path))
    .flatMap((file) => imports(file).map(({ from }) => posix.join(posix.dirname(file.path), from)))
    .filter((path) => path.startsWith(house) && path.endsWith('/index.ts'))
    .map((path) => moduleOf(house, path));
  return [...new Set(called)].filter((each) => each !== moduleName && !cellar.has(each)).sort();
}
