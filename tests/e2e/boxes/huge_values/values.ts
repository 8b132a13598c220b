// Values far past every limit. Most take little memory until they are copied or encoded.

function wrapped(times: number, wrap: (inner: unknown) => unknown): unknown {
  let value: unknown = 1;
  for (let level = 0; level < times; level++) value = wrap(value);
  return value;
}

export const texts = {
  long: () => "x".repeat(105_000_000),
  /** V8 has no longer string. */
  longest: () => "x".repeat(2 ** 29 - 24),
  /** Short enough for a step until it is encoded. */
  escaped: () => "\u0001".repeat(12_000_000),
};

export const values = {
  ...texts,
  repeated: () => Array(1000).fill("x".repeat(1_000_000)),
  deep: () => wrapped(100_000, (inner) => [inner]),
  shared: () => wrapped(60, (inner) => ({ left: inner, right: inner })),
  bytes: () => new Uint8Array(300_000_000),
  sparse: () => Array(2 ** 32 - 1),
};
