// Lets the sockets of a busy thread catch up. While Deno has work, it polls the system only in each 61st turn of its event
// loop, and an overdue timer goes off without that. Each poll completes 128 operations at most, and not the oldest first.
// So while more are ready, a link or a sync can be passed over for seconds.

const turnsPerPoll = 61;

/** After a poll that has completed this many reads and accepts, more are probably ready. */
const crowdedMin = 64;

/** How many polls one wait lasts at most, so that a flood of connections cannot stop all other work. */
const pollsMax = 8;

let completed = 0;

/** A read or an accept has completed. */
export function countSocketEvent(): void {
  completed++;
}

/** Resolves once the system was polled, and few sockets were ready. The thread does not sleep for that. */
export async function socketsCaughtUp(): Promise<void> {
  for (let polls = 0; polls < pollsMax; polls++) {
    const before = completed;
    for (let turns = 0; turns < turnsPerPoll; turns++) {
      await new Promise((resolve) => setImmediate(resolve));
    }
    if (completed - before < crowdedMin) return;
  }
}
