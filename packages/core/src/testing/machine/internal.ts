/** For the other folders of the simulator. Unlike index.ts, this is not a public entry point. */
export {
  forgetOutcomes,
  isForgetPending,
  isForgetUnderWay,
  refusedForgetSettleMs,
} from './operatorResponse.ts';
