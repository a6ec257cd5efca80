export { type AlarmsByNode, createAlarmPoll } from './alarms.ts';
export { runController } from './controller.ts';
export { createDepartures, type DepartureOptions, type MemoryStore } from './departures.ts';
export { createReporter, describeAlarm, reasonOf } from './events.ts';
export { memoryIn } from './lease.ts';
export { createProblemLogger } from './sayOnce.ts';
