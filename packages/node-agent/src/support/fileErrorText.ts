/** Explains a failed file operation in plain words, because an errno says little to most users. */

const errnoMessages: Readonly<Record<string, string>> = {
  ENOENT: 'it does not exist',
  EACCES: 'permission denied; try as root',
  EPERM: 'the operation is not permitted',
  EISDIR: 'it is a directory, not a file',
  ENOTDIR: 'a part of its path is a file, not a directory',
  EEXIST: 'a file of that name already exists',
  EROFS: 'its file system is read-only',
  ENOSPC: 'the disk is full, or has no inodes left',
  EDQUOT: 'the disk quota is exceeded',
  ELOOP: 'its path has a loop of symbolic links',
  ENAMETOOLONG: 'its name is too long',
};

/** Describes the error, followed by its errno: `it does not exist (ENOENT)`. */
export function fileErrorText(error: unknown): string {
  const { code = '', message } = error as { readonly code?: string; readonly message?: string };
  const knownMessage = errnoMessages[code];
  return knownMessage === undefined ? (message ?? String(error)) : `${knownMessage} (${code})`;
}
