/** Reads the host's network configuration files. Runtimes pass the content of one, but not its path. */
import type { Files } from '@hedgerow/core/internal/claims';
import { type JsonObject, parseObject } from './fields.ts';

const confDir = '/etc/cni/net.d';
const maxFileBytes = 65_536;

/** A file in the usual directory. `config` is empty if the file is not valid. */
interface NetworkFile {
  readonly path: string;
  readonly config: JsonObject;
}

/** Reads the network configurations in the usual directory, and skips unreadable ones. */
export function networkFiles(files: Files): readonly NetworkFile[] {
  const names = files.readdir(confDir);
  return (typeof names === 'string' ? [] : names)
    .filter((name) => /\.(conflist|conf|json)$/.test(name))
    .sort()
    .flatMap((name) => {
      const path = `${confDir}/${name}`;
      const read = files.readText(path, maxFileBytes);
      return typeof read === 'string' ? [] : { path, config: parseObject(read.text) };
    });
}

/** The network's name, and its file if that is in the usual directory. Empty for a configuration without a name. */
export function describeNetwork(files: Files, { name }: JsonObject): string {
  if (typeof name !== 'string' || !/^[\w.-]{1,253}$/.test(name)) return '';
  const paths = networkFiles(files).flatMap(({ path, config }) =>
    config.name === name ? path : [],
  );
  return ` (network ${name}${paths.length === 0 ? '' : `, in ${paths.join(' or ')}`})`;
}
