/** The files of the page, which `npm run build` makes of `packages/node-agent/page` and puts into the agent. */
import { ok, type Result, refuse } from '@hedgerow/core';

/** One file as it goes over the wire. */
export interface PageFile {
  /** Below the address of the page; '' is the page itself. */
  readonly path: string;
  readonly type: string;
  /** Compressed by gzip. */
  readonly body: Buffer;
}

/** The build replaces this name by a text, which stays part of the program's code until somebody asks for it. */
declare const HEDGEROW_PAGE: string;

/** Refusal: `ui` where the agent was not built, but runs from its source or as a library. */
export function readPage(): Result<readonly PageFile[]> {
  if (typeof HEDGEROW_PAGE === 'undefined') {
    return refuse(
      'ui',
      'This build does not include the live map. Run "npm run build", then start dist/bin/hedgerow.',
    );
  }
  const files: readonly (Omit<PageFile, 'body'> & { readonly body: string })[] =
    JSON.parse(HEDGEROW_PAGE);
  return ok(files.map(({ body, ...file }) => ({ ...file, body: Buffer.from(body, 'base64') })));
}
