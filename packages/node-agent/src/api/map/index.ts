export { readPage } from './page.ts';
export { startUi } from './server.ts';
export { readToken } from './token.ts';
