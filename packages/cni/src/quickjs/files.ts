/**
 * Implements `Files` with QuickJS's `os` module. Its only removal call, `os.remove`, removes both files and empty
 * directories. `rmdir` therefore appends a slash, which makes the call fail on anything but a directory. `unlink` needs
 * no such guard, because the allocation code calls it only on symlinks.
 */
import * as os from 'quickjs:os';
import type { FileErrorCode, FileStat, Files } from '@hedgerow/core/internal/claims';
import { maxAppendFileBytes } from '@hedgerow/core/internal/claims';

/** Linux errno names by number, which are the same on all supported architectures. */
const errnoNames: Readonly<Record<number, FileErrorCode>> = {
  1: 'EPERM',
  2: 'ENOENT',
  5: 'EIO',
  13: 'EACCES',
  17: 'EEXIST',
  20: 'ENOTDIR',
  21: 'EISDIR',
  22: 'EINVAL',
  28: 'ENOSPC',
  30: 'EROFS',
  39: 'ENOTEMPTY',
  40: 'ELOOP',
};

/** Converts a system call's result to an error code. 0 means success, and an errno may have either sign. */
function errorCodeOf(value: number): FileErrorCode | undefined {
  return value === 0 ? undefined : (errnoNames[Math.abs(value)] ?? 'OTHER');
}

const directoryMode = 0o755;

export const quickjsFiles: Files = {
  readdir(path) {
    const [names, errno] = os.readdir(path);
    return errorCodeOf(errno) ?? names.filter((name) => name !== '.' && name !== '..');
  },
  readlink(path) {
    const [target, errno] = os.readlink(path);
    return errorCodeOf(errno) ?? { target };
  },
  lstat,
  mkdir: (path) => errorCodeOf(os.mkdir(path, directoryMode)),
  rmdir: (path) => errorCodeOf(os.remove(`${path}/`)),
  symlink: (target, path) => errorCodeOf(os.symlink(target, path)),
  unlink: (path) => errorCodeOf(os.remove(path)),
  rename: (from, to) => errorCodeOf(os.rename(from, to)),
  readText(path, maxBytes) {
    const stat = lstat(path);
    if (typeof stat === 'string') return stat;
    // Check the file's type first, because `system.readText` would follow a symlink, or open a named pipe.
    const { kind } = stat;
    if (kind === 'symlink') return 'ELOOP';
    if (kind !== 'file' || stat.size > maxBytes) return kind === 'directory' ? 'EISDIR' : 'EINVAL';
    const text = system.readText(path, maxBytes);
    return typeof text === 'string' ? { text } : (errorCodeOf(text) ?? 'OTHER');
  },
  writeText() {
    throw new Error('the plugin writes no files');
  },
  appendTimed: (path, line) => system.append(path, line, maxAppendFileBytes, true),
  touch(path) {
    // Check the file's type first, because `os.utimes` would follow a symlink.
    const stat = lstat(path);
    if (typeof stat === 'string') return stat;
    if (stat.kind === 'symlink') return 'ELOOP';
    const now = Date.now();
    return errorCodeOf(os.utimes(path, now, now));
  },
};

function lstat(path: string): (FileStat & { readonly size: number }) | FileErrorCode {
  const stat = system.lstat(path);
  return typeof stat === 'number' ? (errorCodeOf(stat) ?? 'OTHER') : stat;
}
