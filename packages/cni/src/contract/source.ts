/** Finds the file of an invalid configuration, for error messages. Runtimes pass its content, but not its path. */
import type { Files } from '@hedgerow/core/claims';
import { type JsonObject, parseObject } from './fields.ts';

const confDir = '/etc/cni/net.d';
const maxFileBytes = 65_536;

/** The network's name, and its file if that is in the usual directory. Empty for a configuration without a name. */
export function sourceOf(files: Files, { name }: JsonObject): string {
  if (typeof name !== 'string' || !/^[\w.-]{1,253}$/.test(name)) return '';
  const names = files.readdir(confDir);
  const paths = (typeof names === 'string' ? [] : names)
    .filter((each) => /\.(conflist|conf|json)$/.test(each))
    .map((each) => `${confDir}/${each}`)
    .filter((path) => definesNetwork(files, path, name));
  return ` (network ${name}${paths.length === 0 ? '' : `, in ${paths.sort().join(' or ')}`})`;
}

function definesNetwork(files: Files, path: string, name: string): boolean {
  const read = files.readText(path, maxFileBytes);
  return typeof read !== 'string' && parseObject(read.text).name === name;
}
