// Saves memory on many short lists. V8 leaves 16 spare slots in an array that grows, so short ones are copied instead.

const minLengthToMutate = 16;

/** Returns the list with `item` appended. Do not use the old list afterwards: a long one is changed in place. */
export function appendItem<T>(list: readonly T[], item: T): readonly T[] {
  if (list.length < minLengthToMutate) return list.concat([item]);
  (list as T[]).push(item);
  return list;
}

/** Like `appendItem`, but inserts `item` at index `at`. */
export function insertItem<T>(list: readonly T[], at: number, item: T): readonly T[] {
  if (list.length < minLengthToMutate) return list.toSpliced(at, 0, item);
  (list as T[]).splice(at, 0, item);
  return list;
}
