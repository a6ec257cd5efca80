/** Finds the numbers that `JSON.parse` would silently round, such as a SIM card's 20 digits. */

const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
/** Only a number with more than 15 digits, or with a large exponent, can be rounded. */
const longNumberPattern = /[\d.]{16}|\d[eE][+-]?\d{3}/;
/** Some programs print every double with this many digits, so that 0.1 is 0.10000000000000001. */
const fullPrecisionDigits = 17;

/** Describes the first such number in valid JSON, as a phrase that follows "the value". Undefined if there is none. */
export function roundingProblem(json: string): string | undefined {
  if (!longNumberPattern.test(json)) return undefined;
  for (const [token] of json.matchAll(stringOrNumber))
    if (!token.startsWith('"') && isRounded(token))
      return `has the number ${token.slice(0, 64)}, which would become ${Number(token)}. Write it as a string, in double quotes`;
  return undefined;
}

function isRounded(text: string): boolean {
  const number = Number(text);
  if (!Number.isFinite(number)) return true;
  const digits = significantDigits(text);
  if (!Number.isInteger(number) && digits.length <= fullPrecisionDigits) return false;
  return digits !== significantDigits(String(number));
}

function significantDigits(text: string): string {
  const digits = text.replace(/e.*|\D/gi, '');
  return /[1-9](\d*[1-9])?/.exec(digits)?.[0] ?? '';
}
