// Declares the parts of QuickJS's built-in modules that the plugin uses. The build maps these names to `std` and `os`.
// Every call of `os` returns 0 or a negative errno, or a pair of a value and a positive errno.

/** The functions of `packages/cni/native/system.c`. They are added after the modules have loaded. */
declare const system: {
  /** Returns a file's metadata without following a symlink, or a positive errno. */
  lstat(
    path: string,
  ): (import('@hedgerow/core/internal/claims').FileStat & { readonly size: number }) | number;
  /** Returns at most `maxBytes` of a file, or a positive errno. */
  readText(path: string, maxBytes: number): string | number;
  /** Returns 32 random hex digits. */
  randomId(): string;
  /** Creates and opens a named pipe. Returns its descriptor, or -1. */
  openFifo(path: string): number;
  /** Sleeps until the descriptor has input, for at most `ms`, and discards the input. */
  awaitInput(fd: number, ms: number): boolean;
  /** Appends to an existing file of less than `maxBytes`. `isTimed` adds the time before the text, and a line end. */
  append(path: string, text: string, maxBytes: number, isTimed: boolean): void;
  isListening(path: string): boolean;
};

declare module 'quickjs:std' {
  export interface StdFile {
    readAsString(maxBytes?: number): string;
    getByte(): number;
    puts(text: string): void;
    flush(): void;
    /** Returns true if a write to this file has failed. */
    error(): boolean;
    close(): number;
  }
  const stdin: StdFile;
  export const out: StdFile;
  export const err: StdFile;
  export { stdin as in };
  export const SEEK_END: number;
  export function getenv(name: string): string | undefined;
  export function getenviron(): Readonly<Record<string, string>>;
  export function fdopen(fd: number, mode: string): StdFile | null;
  export function exit(status: number): never;
}

declare module 'quickjs:os' {
  export interface OsStat {
    readonly mode: number;
    readonly nlink: number;
    readonly size: number;
    readonly uid: number;
    readonly mtime: number;
    readonly dev: number;
    readonly ino: number;
  }
  export const O_RDONLY: number;
  export const O_WRONLY: number;
  export const O_APPEND: number;
  export const SIGPIPE: number;
  export const S_IFMT: number;
  export const S_IFREG: number;
  export function open(path: string, flags: number): number;
  export function close(fd: number): number;
  export function read(fd: number, buffer: ArrayBuffer, offset: number, length: number): number;
  export function write(fd: number, buffer: ArrayBuffer, offset: number, length: number): number;
  export function seek(fd: number, offset: number, whence: number): number;
  /** Milliseconds with a fraction, of a clock that never goes back. */
  export function now(): number;
  export function readdir(path: string): readonly [readonly string[], number];
  export function readlink(path: string): readonly [string, number];
  export function stat(path: string): readonly [OsStat | null, number];
  export function mkdir(path: string, mode: number): number;
  export function remove(path: string): number;
  export function symlink(target: string, path: string): number;
  export function rename(from: string, to: string): number;
  export function utimes(path: string, atimeMs: number, mtimeMs: number): number;
  export function sleep(ms: number): number;
  /** `undefined` ignores the signal, and `null` restores its default action. */
  export function signal(signal: number, handler: undefined | null): void;
  /** Returns the read and write descriptors of a new pipe. */
  export function pipe(): readonly [number, number] | null;
  /** Starts a process and returns its id. The child inherits only the three standard descriptors. */
  export function exec(
    argv: readonly string[],
    options: {
      readonly block: false;
      readonly usePath: false;
      readonly env: Readonly<Record<string, string>>;
      readonly stdin: number;
      readonly stdout: number;
    },
  ): number;
  /** The process id, and its status as wait(2) has it. */
  export function waitpid(pid: number, options: number): readonly [number, number];
}
