// Counts how often a value is encoded and decoded, wherever that happens.

/**
 * Runs `act`, and counts `marker` in all that `JSON.stringify` has returned and `JSON.parse` has taken.
 * A marker with quotes, such as `"key":"a`, does not count in JSON that is itself within a string.
 */
export function countJsonPasses(
  marker: string,
  act: () => void,
): { encoded: number; decoded: number } {
  const { stringify, parse } = JSON;
  const passes = { encoded: 0, decoded: 0 };
  const countIn = (text = "") => text.split(marker).length - 1;
  JSON.stringify = (...given: [unknown]) => {
    const text = stringify(...given);
    passes.encoded += countIn(text);
    return text;
  };
  JSON.parse = (text, reviver) => {
    passes.decoded += countIn(text);
    return parse(text, reviver);
  };
  try {
    act();
  } finally {
    Object.assign(JSON, { stringify, parse });
  }
  return passes;
}
