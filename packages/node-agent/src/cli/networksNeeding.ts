/** Which networks of this host need a program of ours: without it their containers could not even end. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { readInputText } from '../support/inputFile.ts';

type Program = 'hedgerow-ipam' | 'hedgerow';

/** How a network names a program of ours, and where runtimes look for networks unless somebody says otherwise. */
const users: Readonly<Record<Program, { readonly names: RegExp; readonly folder: string }>> = {
  'hedgerow-ipam': { names: /"type"\s*:\s*"hedgerow-ipam"/, folder: '/etc/cni/net.d' },
  hedgerow: { names: /"driver"\s*:\s*"hedgerow"/, folder: '/etc/containers/networks' },
};

/** Files that name it, without `but`, which goes away. What cannot be read counts as one that does not. */
export function networksNeeding(
  program: Program,
  { folder = users[program].folder, but }: { folder?: string | undefined; but?: string },
): readonly string[] {
  return listed(folder)
    .map((file) => join(folder, file))
    .filter((path) => path !== but && users[program].names.test(textOf(path)));
}

function listed(folder: string): readonly string[] {
  try {
    return readdirSync(folder).sort();
  } catch {
    return [];
  }
}

function textOf(path: string): string {
  try {
    return readInputText(path, 'network file');
  } catch {
    return '';
  }
}
