// Detects livelocks, and explains a failure of liveness: which calls got no answer and since when,
// and which replicas wait to rejoin their group.

import { plural } from "../../core/text/wording.ts";
import { WholeAgents } from "../../core/host/whole_agents.ts";
import { type Call, personOf } from "../checker/history.ts";
import { formatMs } from "../world/event.ts";
import { type FailureCause, RunFailure, timedOut } from "../world/failure.ts";
import type { World } from "../world/world.ts";
import { type Play, progressOf, subjectOfUsersPlay } from "./scenario.ts";

/**
 * How many messages may be sent after the faults while no client gets an answer: a fixed number,
 * plus `timesUsual` times the run's earlier rate. The fixed number is lower after churn in a
 * quorum. Otherwise a correct program may need that many messages to compute an answer.
 */
const unanswered = { afterChurn: 100_000, otherwise: 2_000_000, timesUsual: 3 };

/**
 * Wraps `play.done`, so that it fails the run when messages multiply without an answer. Servers
 * that reject and repeat each other's messages for ever would take hours to reach the time limit.
 */
export function unlessLivelocked(
  world: Pick<World, "mail" | "now">,
  play: Pick<Play, "committed" | "moves" | "done" | "waitsFor">,
  run: "afterChurn" | "otherwise",
): () => boolean {
  const messages = unanswered[run];
  const { mail } = world;
  const allowedPerMs = unanswered.timesUsual * mail.sent / Math.max(world.now, 1);
  const present = () => ({ progress: progressOf(play), sent: mail.sent, at: world.now });
  let last = present();
  return () => {
    if (progressOf(play) > last.progress) last = present();
    const sent = mail.sent - last.sent;
    if (sent <= messages + allowedPerMs * (world.now - last.at)) return play.done();
    const text = `Livelock: over ${messages} messages after the last fault, and no answer`;
    throw new RunFailure("liveness", { kind: "standstill", text: `${text}: ${play.waitsFor?.()}` });
  };
}

/** The failure of a run that still lacks `what` when its time after the faults is up. */
export function timeoutFor(play: Play, waitedMs: number, what: string): FailureCause {
  const why = [play.waitsFor?.(), play.pending?.()].filter((each) => each !== undefined).join("; ");
  return timedOut(waitedMs, `${what} after the last fault`, why);
}

/** The failure of a run that had all of its answers, and has not converged. */
export function explainWait(play: Play, waitedMs: number): FailureCause {
  const cause = findAwaited(play, waitedMs);
  const wait = play.describeWait?.();
  if (wait === undefined) return cause;
  return { ...cause, text: `${cause.text}\n${wait}`, hasGivenUp: play.hasGivenUp?.() === true };
}

function findAwaited(play: Play, waitedMs: number): FailureCause {
  const work = play.pending?.();
  if (work !== undefined) return timedOut(waitedMs, "pending work after the last fault", work);
  // The work that a request was waiting for has ended without an answer.
  if (!play.done()) return timeoutFor(play, waitedMs, "all answers");
  const subject = play.awaitedSubject ? play.awaitedSubject() : subjectOfUsersPlay(play);
  if (subject === undefined) return timeoutFor(play, waitedMs, "all boxes to agree");
  // More time would not have helped an invariant, so its failure is no timeout.
  return play.broken?.() ?? { ...timeoutFor(play, waitedMs, "an invariant"), subject };
}

/**
 * Finds the client that has gone longest without an answer, and its first unanswered call;
 * undefined if each client's last call was answered. A client that gives up sends another request,
 * so its latest call says little.
 */
export function unansweredIn(calls: readonly Call[]): { call: Call; seen: string } | undefined {
  const clients = Map.groupBy(calls, personOf);
  const waiting = [...clients].flatMap(([client, calls]) => {
    const [first, ...later] = calls.slice(calls.findLastIndex(isAnswered) + 1);
    return first === undefined ? [] : [{ client, first, later }];
  }).sort((a, b) => a.first.invokeUs - b.first.invokeUs);
  if (waiting[0] === undefined) return undefined;
  const { client, first: call, later } = waiting[0];
  const { operation, invokeUs } = call;
  const seen = [
    `${client} has had none since it asked ${JSON.stringify(operation)} at ${
      formatMs(invokeUs)
    } ms`,
    ...later.length === 0 ? [] : [`, nor to ${plural(later.length, "later call")}`],
    ...waiting.length === 1 ? [] : [`; the same for ${plural(waiting.length - 1, "more client")}`],
  ].join("");
  return { call, seen };
}

const isAnswered = ({ returnUs }: Call) => returnUs !== undefined;

/**
 * A line that names the boxes that were not healed, if there are any. It begins with its line
 * break.
 */
export function describeLeftOut({ grid }: Pick<World, "grid">, boxes: readonly string[]): string {
  if (boxes.length === 0) return "";
  const whole = new WholeAgents(grid.agents.values());
  const named = boxes.map((box) => {
    const agents = grid.agents.values().filter((each) =>
      each.box === box && !whole.isPart(each.id)
    );
    const ids = agents.map(({ id }) => id).toArray();
    return ids.length === 0 ? box : `${box} (${ids.join(", ")})`;
  });
  return `\nLeft out when the faults ended, and cut off for good: ${named.join(", ")}`;
}

/**
 * A line for each of these replicas that still waits to be admitted to its group. Each line begins
 * with its line break.
 */
export function describeStandingBy(world: World, replicas: Iterable<string>): string {
  const whole = new WholeAgents(world.grid.agents.values());
  return [...replicas].filter((id) => world.statusOf(id)?.member === false).map((id) => {
    const name = whole.isPart(id) ? `The replica of ${whole.nameOf(id)} on ${world.boxOf(id)}` : id;
    return `\n${name} stands by: it waits to be taken in, which only a group that runs can do`;
  }).join("");
}
