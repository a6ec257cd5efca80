// Runs the bundle beside this file with V8's code cache. The build copies it to dist/lib/hedgerow.mjs.
//
// Node's own compile cache is written before a program runs, so it lacks every function that V8 compiles at its first call. This one is
// written afterwards, one file for each command, into the directory that the launcher names. The program runs without it if a file is
// missing, damaged, stale, made by another Node, or writable by another user.

const [firstArgument = ''] = process.argv.slice(2);
// The launcher sets this flag for an agent, and V8 has sized its heap by now. While it is set, V8 rejects the code cache of Node's own modules.
if (firstArgument === 'agent')
  process.getBuiltinModule('node:v8').setFlagsFromString('--initial-old-space-size=0');

const fs = process.getBuiltinModule('node:fs');
const { createRequire } = process.getBuiltinModule('node:module');
const { dirname } = process.getBuiltinModule('node:path');
const { Script } = process.getBuiltinModule('node:vm');
const { crc32 } = process.getBuiltinModule('node:zlib');

// The checksum has four bytes. V8 would copy code that does not start at a multiple of eight.
const headerBytes = 8;
const folder = process.env.NODE_HEDGEROW_CACHE;
// A file is written once. Help runs none of the command's code, so it must not write that command's file.
const isHelp = process.argv.includes('--help') || process.argv.includes('-h');
const command = /^[a-z][a-z-]*$/.test(firstArgument) && !isHelp ? firstArgument : 'other';

const filename = `${import.meta.dirname}/hedgerow.bundle.js`;
let bundleChecksum;
let isCached;
if (command === 'agent') await tuneCompilers();
const script = await compile();
await nextTurn();

// A daemon reports when it has started: it may be killed, and V8 discards code that has not run for a while.
process.once('hedgerow:started', writeCache);
await script.runInThisContext()(createRequire(filename), import.meta);
// A mistyped command leaves no file.
if (!process.exitCode) writeCache();

function nextTurn() {
  return new Promise((resolve) => setImmediate(resolve));
}

/**
 * Without TurboFan an agent is about 5 MB smaller. By default, V8 would also make machine code for many functions and regular
 * expressions that are hot only while a node starts and joins.
 * Once a flag has changed, V8 rejects the code cache of Node's own modules, so those that an agent needs are loaded first.
 */
async function tuneCompilers() {
  const builtinNames = `assert child_process cluster crypto dns dns/promises fs/promises http os perf_hooks
    readline readline/promises timers/promises tty worker_threads`;
  await nextTurn();
  for (const name of builtinNames.split(/\s+/)) process.getBuiltinModule(name);
  void globalThis.crypto.subtle;
  const { setFlagsFromString } = process.getBuiltinModule('node:v8');
  setFlagsFromString('--no-turbofan --invocation-count-for-maglev=5000 --regexp-tier-up-ticks=100');
  // By default, V8 lets garbage grow to three times the live heap, which is hundreds of MB in a large cluster.
  setFlagsFromString('--heap-growing-percent=60');
  await nextTurn();
}

/** In a function, so that the bytes of both files become garbage. */
async function compile() {
  const source = fs.readFileSync(filename);
  // V8 itself checks only its version, its flags and the length of the source.
  bundleChecksum = crc32(source, crc32(`${process.version} ${process.arch}`));
  const commandCache = readCache(command);
  // Any cache of this bundle saves a command's first run the parsing of the whole file.
  const cachedData = commandCache ?? readCache('other');
  const text = source.toString('latin1');
  await nextTurn();
  const compiled = new Script(text, { filename, cachedData });
  isCached = commandCache !== undefined && !compiled.cachedDataRejected;
  return compiled;
}

/** A cache is executable code, so only its user may be able to change it. */
function isPrivate({ uid, mode }) {
  return uid === process.geteuid() && (mode & 0o022) === 0;
}

function readCache(name) {
  let file;
  try {
    if (!isPrivate(fs.statSync(folder))) return undefined;
    file = fs.openSync(`${folder}/${name}.v8`);
    if (!isPrivate(fs.fstatSync(file))) return undefined;
    const bytes = fs.readFileSync(file);
    const code = bytes.subarray(headerBytes);
    return bytes.readUInt32LE() === crc32(code, bundleChecksum) ? code : undefined;
  } catch {
    return undefined;
  } finally {
    if (file !== undefined) fs.closeSync(file);
  }
}

/** Only in a directory of the same user: after a run under sudo, the owner of an npm install must still be able to remove it. */
function makeFolder() {
  if (fs.existsSync(folder) || fs.statSync(dirname(folder)).uid !== process.geteuid()) return;
  fs.mkdirSync(folder, { mode: 0o755 });
}

function writeCache() {
  if (isCached) return;
  isCached = true;
  const path = `${folder}/${command}.v8`;
  const tempPath = `${path}.${process.pid}`;
  try {
    makeFolder();
    if (!isPrivate(fs.statSync(folder))) return;
    // First, so that a read-only directory costs no serialization.
    fs.writeFileSync(tempPath, '', { mode: 0o600 });
    try {
      const code = script.createCachedData();
      const checksum = Buffer.alloc(headerBytes);
      checksum.writeUInt32LE(crc32(code, bundleChecksum));
      fs.writeFileSync(tempPath, Buffer.concat([checksum, code]));
      fs.renameSync(tempPath, path);
    } finally {
      fs.rmSync(tempPath, { force: true });
    }
  } catch {
    // A read-only file system or a full disk: the next start is slower, and otherwise the same.
  }
}
