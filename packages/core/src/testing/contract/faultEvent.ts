/**
 * The events of a run: faults, and what operators and containers do. An action schedules an event with integer
 * arguments. They are resolved to nodes or containers only when the action is due, so it stays meaningful when
 * shrinking removes other actions.
 */
import type { Faults } from './faults.ts';
import type { World } from './world.ts';

/** One numeric argument of an action. */
export interface Argument {
  /** The argument's name in scripts and reports. Empty if the argument has no meaning. */
  readonly name: string;
  /** What the argument means, in a few words. */
  readonly says: string;
  /** The minimum that is drawn, and the value that shrinking aims for. */
  readonly least: number;
  /** The maximum that is drawn. */
  readonly most: number;
}

/** A kind of event in a run, such as a reboot or the start of a container. */
export interface FaultEvent {
  /** A fault's name, or a name of your own. */
  readonly name: string;
  /** Describes the arguments of its actions, in order. By default they are non-negative numbers. */
  readonly args?: readonly Argument[];
  /** Occurrences per node and hour. The rate of a fault comes from the run's `faults`. */
  readonly hourly: (faults: Faults, random: Chance) => number;
  /** Draws the arguments of one action. */
  draw(random: Chance): readonly number[];
  /** Performs the action and describes it, or returns undefined if it had no target. */
  play(cluster: World, args: readonly number[]): string | undefined;
}

/** Seeded randomness: equal seeds give equal draws. */
export interface Chance {
  /** 32 random bits, unsigned. */
  bits(): number;
  /** Uniform in [0, 1). */
  next(): number;
  /** Uniform whole number in [0, below). */
  below(below: number): number;
  /** True with this probability, from 0 to 1. */
  chance(share: number): boolean;
  /** Draws a number between two positive bounds, so that all orders of magnitude are equally likely. */
  scaled(from: number, to: number): number;
  /** Waiting time of a Poisson process with this mean. */
  wait(mean: number): number;
}
