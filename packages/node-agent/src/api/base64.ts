/** Bytes in the JSON of the API: what an authority signed. */
import * as z from 'zod';

/** Bytes as text. */
export const base64: z.ZodType<string> = z.base64().max(8192);

/** A signed order as JSON carries it: the signature is in base64. */
export type Encoded<T> = Omit<T, 'signature'> & { readonly signature: string };

/** The bytes behind such a text. */
export function bytesOf(text: string): Uint8Array {
  return Uint8Array.from(Buffer.from(text, 'base64'));
}
