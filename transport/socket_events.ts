// Lets a busy thread catch up with its sockets. While Deno has work, it polls the system only every
// 61st turn of its event loop, and overdue timers fire without a poll. Each poll completes at most
// 128 operations, not the oldest first, so a link or a sync can be starved for seconds.

const turnsPerPoll = 61;

/** After a poll that has completed this many reads and accepts, more are probably ready. */
const crowdedMin = 64;

/** How many polls one wait lasts at most, so that a flood of connections cannot stop all other work. */
const pollsMax = 8;

let completed = 0;

/** Counts a completed read or accept. */
export function countSocketEvent(): void {
  completed++;
}

/** Resolves after a poll that found few sockets ready, without letting the thread sleep. */
export async function socketsCaughtUp(): Promise<void> {
  for (let polls = 0; polls < pollsMax; polls++) {
    const before = completed;
    for (let turns = 0; turns < turnsPerPoll; turns++) {
      await new Promise((resolve) => setImmediate(resolve));
    }
    if (completed - before < crowdedMin) return;
  }
}
