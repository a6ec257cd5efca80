export { parseDuration } from '@hedgerow/core/internal/pool';
export { suggest } from '../../support/suggest.ts';
export { recordedRoutes, saveRecordedRoutes } from './installedRoutes.ts';
export { loadConfig } from './load.ts';
export {
  allOptions,
  type Config,
  commonOptions,
  daemonOptions,
  defaultText,
  envVariableName,
  initOptions,
  joinOptions,
  keysOf,
  nodeOptions,
  type OptionSpec,
} from './options.ts';
export { defaultConfigFile } from './paths.ts';
export { toAgentOptions } from './schema.ts';
export { type LogLevel, parseBoolean } from './values.ts';
