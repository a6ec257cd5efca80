export { type AlarmsByNode, createAlarmPoll } from './alarms.ts';
export { runController } from './controller.ts';
export { createDepartureCheck, type DepartureOptions, type TimerStore } from './departures.ts';
export { createEventReporter, describeAlarm, reasonOf } from './events.ts';
export { parseTimers } from './lease.ts';
export { createProblemLogger } from './logOnce.ts';
