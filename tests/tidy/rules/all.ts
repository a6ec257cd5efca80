import { corePurity } from './corePurity.ts';
import { declaredCalls } from './declaredCalls.ts';
import { docstrings, moduleHeaders } from './docs.ts';
import { dnsImports, frameImports, memberFeatures, memberKinds } from './features.ts';
import { fileWrites } from './fileWrites.ts';
import { noFlags } from './flags.ts';
import { folderCycles } from './folders.ts';
import { importDirection, importNames } from './imports.ts';
import { indexPresence, namedExports } from './indexes.ts';
import { memberImports } from './kinds.ts';
import { layerOrder } from './layers.ts';
import { noSkips } from './skips.ts';
import { ownSlices } from './slices.ts';
import { noAny, noSilencing } from './types.ts';
import { links, noRegistryHosts, numberedNotes } from './words.ts';

/** All structure rules that a program can check. */
export const rules = {
  corePurity,
  dnsImports,
  docstrings,
  fileWrites,
  folderCycles,
  frameImports,
  importDirection,
  importNames,
  indexPresence,
  links,
  memberImports,
  memberFeatures,
  memberKinds,
  moduleHeaders,
  namedExports,
  noAny,
  noFlags,
  noRegistryHosts,
  noSilencing,
  noSkips,
  numberedNotes,
  ownSlices,
  declaredCalls,
  layerOrder,
};
