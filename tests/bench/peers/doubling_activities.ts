// The one activity of doubling.ts. It does next to nothing, so that only the engine is measured.

export default { double: (value: number): Promise<number> => Promise.resolve(2 * value) };
