// Puts load on a grid while a test stops or starts its boxes.

/** Keeps the users busy until an action has ended, and for ten more rounds each. */
export async function underLoad(
  users: readonly { round(): Promise<void> }[],
  action: () => Promise<void>,
): Promise<void> {
  let isOver = false;
  const results = await Promise.allSettled([
    ...users.map(async (user) => {
      while (!isOver) await user.round();
      for (let round = 0; round < 10; round++) await user.round();
    }),
    action().finally(() => isOver = true),
  ]);
  for (const result of results) if (result.status === "rejected") throw result.reason;
}
