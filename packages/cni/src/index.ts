/**
 * The CNI plugin as a function that does all I/O through a `Port`, for embedding and for tests.
 *
 * @module
 */
export { type CniError, errorCode } from './contract/errors.ts';
export { supportedVersions } from './contract/versions.ts';
export { main } from './main.ts';
export { nodeFiles } from './node/files.ts';
export { nodePort } from './node/port.ts';
export type { Port, PortTicket } from './port.ts';
