// Loaded into an agent with --require. It counts calls and measures their CPU time, without that of the measured calls inside them.
// SIGUSR2 writes the totals since the previous signal to a file in the directory ACCOUNT_PROBE, named after the process id.
const crypto = require('node:crypto');
const fs = require('node:fs');
const { Socket } = require('node:net');
const vm = require('node:vm');
const zlib = require('node:zlib');

/** The measured functions of the bundle: each one's row, its name, and a pattern for its first parameters. */
const bundled = [
  ['register writes proposed', 'proposeChanges', 'turn'],
  ['grants sent', 'sendGrant', 'turn'],
  ['messages encoded', 'encodeMessage', 'message\\d*\\)'],
  ['messages decoded', 'decodeMessage', 'bytes\\d*\\)'],
  ['estates encoded', 'estateBytes', 'estate'],
  ['updates of the replicated set', 'applyUpdate', 'turn'],
  ['database commits', 'transactDurably', 'database'],
  ['steps of the reducer', 'step', 'state\\d*,\\s*input'],
  ['passes of upkeep', 'runUpkeep', 'turn'],
  ['status reports', 'statusOf', 'parts'],
];

let totals = {};
let innerMs = 0;

function cpuMs() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

function measured(row, work) {
  return function (...args) {
    const [outerMs, startMs] = [innerMs, cpuMs()];
    innerMs = 0;
    try {
      return work.apply(this, args);
    } finally {
      const tookMs = cpuMs() - startMs;
      totals[row] ??= { count: 0, ms: 0 };
      totals[row].count += 1;
      totals[row].ms += tookMs - innerMs;
      innerMs = outerMs + tookMs;
    }
  };
}

function measure(row, object, ...names) {
  for (const name of names) object[name] = measured(row, object[name]);
}

/** Replaces the bundle's functions before it runs. The bundler may have added a number to their names. */
function instrumented(source) {
  const statements = bundled.map(([row, name, parameters]) => {
    const found = new RegExp(`function\\s(${name}\\d*)\\(\\s*${parameters}`).exec(source)?.[1];
    if (found === undefined) throw new Error(`The bundle lacks ${name}: update ${__filename}.`);
    return `${found} = globalThis.measured('${row}', ${found});`;
  });
  return source.replace('"use strict";', `"use strict";${statements.join('')}`);
}

if (process.argv[2] === 'agent') {
  // The instrumented code must neither use nor replace the code cache.
  delete process.env.NODE_HEDGEROW_CACHE;
  globalThis.measured = measured;
  vm.Script = class extends vm.Script {
    constructor(source, options) {
      super(instrumented(source), options);
    }
  };
  measure('signatures', crypto, 'sign');
  measure('verifications', crypto, 'verify');
  measure('socket writes', Socket.prototype, 'write');
  measure('calls of zlib', zlib, 'deflateRawSync', 'inflateRawSync');
  for (const name of ['lstatSync', 'readdirSync', 'readlinkSync']) {
    const inProc = measured('reads of /proc', fs[name]);
    const elsewhere = measured('reads of the run directory', fs[name]);
    fs[name] = (path, options) =>
      (String(path).startsWith('/proc') ? inProc : elsewhere)(path, options);
  }
  process.on('SIGUSR2', () => {
    const path = `${process.env.ACCOUNT_PROBE}/${process.pid}`;
    fs.writeFileSync(`${path}.new`, JSON.stringify(totals));
    fs.renameSync(`${path}.new`, path);
    totals = {};
  });
}
