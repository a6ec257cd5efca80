/** What the plugin, the Docker driver and `hedgerow import` must agree on about the names of containers. */
export { isLauncher, lastingName, withoutTaskId } from '../claims/allocation/lastingNames.ts';
