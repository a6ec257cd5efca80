/**
 * How long a test waits for a condition or a program before it fails. While several test files occupy the same two cores,
 * a join that takes seconds can take over a minute. A passing test never waits this long.
 */
export const patienceMs = 200_000;
