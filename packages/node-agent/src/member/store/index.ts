export { loadClones, storeClones } from './clones.ts';
export { createStore } from './createStore.ts';
export { openDatabase, transactDurably } from './database.ts';
export { lockDirectory, refuseAlreadyOpen } from './directoryLock.ts';
export { renewMarker, wasCopied } from './marker.ts';
export { newStoreId } from './meta.ts';
export { archiveDamagedState, type DamagedState, damagedState, moveState } from './moveState.ts';
export { ephemeralNoteKey, importedNameNoteKey } from './notes.ts';
export { repeatedRecoveryFlags, storeRecoveryFlags } from './overrides.ts';
export { isDiskFull } from './preallocation.ts';
export { exportedSchemaVersion, readSchemaVersion, v010SchemaVersion } from './schema.ts';
export {
  authorityKeyPath,
  checkStateDirUnused,
  createState,
  deletePreparedKey,
  hasPreparedKey,
  keyForNewMember,
  keyPath,
  type OpenedState,
  openState,
  prepareKey,
} from './state.ts';
export { checkPrivate, checkStateDirectory, prepareStateDirectory } from './stateDirectory.ts';
export { databasePath, openStore } from './store.ts';
export type { KnownToken, NewStoreContents, Store, TokenUse } from './types.ts';
