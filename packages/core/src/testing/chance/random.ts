/**
 * Seeded randomness. A generator's output depends only on its seed. The hash `mixed` depends only on its arguments, so
 * removing one message from a run does not change the faults drawn for another.
 */
import type { Chance } from '../contract/index.ts';

/** 32 well-mixed bits of four numbers (the finaliser of MurmurHash3, by Austin Appleby, public domain). */
export function mixed(a: number, b: number, c: number, d: number): number {
  let hash = Math.imul(a ^ 0x9e3779b9, 0x85ebca6b);
  hash = Math.imul((hash ^ (hash >>> 13)) + b, 0xc2b2ae35);
  hash = Math.imul((hash ^ (hash >>> 16)) + c, 0x85ebca6b);
  hash = Math.imul((hash ^ (hash >>> 13)) + d, 0xc2b2ae35);
  hash ^= hash >>> 15;
  hash = Math.imul(hash, 0x2c1b3c6d);
  return (hash ^ (hash >>> 16)) >>> 0;
}

/** xoshiro128** (Blackman and Vigna, 2018), seeded through `mixed`. */
export class Random implements Chance {
  private a: number;
  private b: number;
  private c: number;
  private d: number;

  /** Both arguments are integers. Generators with the same seed and different streams are independent. */
  constructor(seed: number, stream: number = 0) {
    this.a = mixed(seed, stream, 1, 0);
    this.b = mixed(seed, stream, 2, 0);
    this.c = mixed(seed, stream, 3, 0);
    this.d = mixed(seed, stream, 4, 0) | 1;
  }

  bits(): number {
    const result = Math.imul(rotateLeft(Math.imul(this.b, 5), 7), 9);
    const shifted = this.b << 9;
    this.c ^= this.a;
    this.d ^= this.b;
    this.b ^= this.c;
    this.a ^= this.d;
    this.c ^= shifted;
    this.d = rotateLeft(this.d, 11);
    return result >>> 0;
  }

  next(): number {
    return this.bits() / 0x1_0000_0000;
  }

  below(below: number): number {
    return Math.floor(this.next() * below);
  }

  chance(share: number): boolean {
    return this.next() < share;
  }

  scaled(from: number, to: number): number {
    return from * (to / from) ** this.next();
  }

  wait(mean: number): number {
    return -Math.log(1 - this.next()) * mean;
  }
}

function rotateLeft(value: number, by: number): number {
  return (value << by) | (value >>> (32 - by));
}
