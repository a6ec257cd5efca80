/**
 * `Result` and refusals, which all of core uses. Import the rest by subpath, such as
 * `@hedgerow/core/address`, so that a program loads only what it needs.
 *
 * @module
 */
export { issueText } from './issueText.ts';
export { must, ok, type Refusal, RefusalError, type Result, refuse } from './result.ts';
