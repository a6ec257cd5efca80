/** Recognizes a key in another spelling, or with a typo. */

/** `range_start`, `rangeStart` and `RangeStart` mean one thing. */
export function plain(key: string): string {
  return key.toLowerCase().replaceAll(/[-_]/g, '');
}

/** True when the texts are equal, or one letter is missing, too many, wrong, or changed places with the next. */
export function isSlip(text: string, right: string): boolean {
  if (Math.abs(text.length - right.length) > 1) return false;
  let at = 0;
  while (at < text.length && text[at] === right[at]) at++;
  const [rest, wanted] = [text.slice(at), right.slice(at)];
  return (
    rest === wanted ||
    rest.slice(1) === wanted.slice(1) ||
    rest.slice(1) === wanted ||
    rest === wanted.slice(1) ||
    (rest[0] === wanted[1] && rest[1] === wanted[0] && rest.slice(2) === wanted.slice(2))
  );
}
