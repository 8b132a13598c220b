// The activity of diver.ts. It never ends, so that it can be cancelled and counted.

export default { wait: () => new Promise(() => {}) };
