// The activity of runs.ts.

export default { echo: (text: string): string => text };
