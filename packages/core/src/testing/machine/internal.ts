/** For the other folders of the simulator. Unlike index.ts, this is not a public entry point. */
export {
  forgetOutcomes,
  isForgetUnderWay,
  noteForgetOrdered,
  noteStartCompleted,
  noteSwitchedOn,
  refusedForgetSettleMs,
} from './operatorResponse.ts';
