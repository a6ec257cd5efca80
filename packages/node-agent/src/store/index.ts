export { loadClones, storeClones } from './clones.ts';
export { createStore } from './createStore.ts';
export { durably, openDatabase } from './database.ts';
export { alreadyOpen, lockDirectory } from './directoryLock.ts';
export { renewMarker, wasCopied } from './marker.ts';
export { newStoreId } from './meta.ts';
export { type DamagedState, damagedState, moveState, setAside } from './moveState.ts';
export { importedNameNote } from './notes.ts';
export { repeatedOverrides, storeOverrides } from './overrides.ts';
export { isDiskFull } from './room.ts';
export { exportedSchema, schemaOf, schemaOf623671a } from './schema.ts';
export {
  authorityKeyPath,
  checkUnused,
  createState,
  forgetPreparedKey,
  hasPreparedKey,
  keyForNewMember,
  keyPath,
  openState,
  prepareKey,
  type State,
} from './state.ts';
export { checkPrivate, checkStateDirectory, prepareStateDirectory } from './stateDirectory.ts';
export { databasePath, openStore } from './store.ts';
export type { KnownToken, NewStore, Store, TokenUse } from './types.ts';
