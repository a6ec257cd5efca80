/** The diagnostics catalogue, for the agent, the live map and the generated pages. */
export * from '../diagnostics/index.ts';
