export { readToken } from './guard.ts';
export { readPage, startUi } from './server.ts';
