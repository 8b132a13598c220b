// The words for data whose agent has left the grid file, or has another name there.

export const describeUnnamed = (agents: readonly string[]): string =>
  `data of ${agents.join(", ")}, which the grid file no longer names`;
