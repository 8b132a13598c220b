// The activity of workflow.ts and shapes.ts.

export default {
  step: ({ n }: { n: number }): Promise<{ n: number }> => Promise.resolve({ n: n + 1 }),
};
