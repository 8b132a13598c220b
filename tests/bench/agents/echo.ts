// The activity of worker.ts.

export default { echo: (text: string): Promise<string> => Promise.resolve(text) };
