export { type AlarmsByNode, createAlarmPoll } from './alarms.ts';
export { runController } from './controller.ts';
export { createDepartures, type DepartureOptions, type TimerStore } from './departures.ts';
export { createReporter, describeAlarm, reasonOf } from './events.ts';
export { parseTimers } from './lease.ts';
export { createProblemLogger } from './logOnce.ts';
