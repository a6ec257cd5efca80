export { type AlarmsByNode, createAlarmPoll } from './alarms.ts';
export { runController, sayOnce } from './controller.ts';
export { createReporter, describeAlarm } from './events.ts';
