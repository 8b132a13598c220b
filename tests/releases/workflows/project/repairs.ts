// A workflow whose runs keep their history, and are repaired. Its input names one of several small programs.

import { defineWorkflow, type FlowOf, type Task } from "ovid";
import { z } from "zod";
import { deploy, hourMs } from "./deploy.ts";

const activity = { input: z.object({ key: z.string(), name: z.string() }), output: z.string() };
const parts = {
  input: z.object({ program: z.string() }),
  output: z.string(),
  activities: {
    act: activity,
    /** An operator holds all of its work. */
    mail: activity,
    /** Its second start is due between the two times of day at which tests start the boxes. */
    poll: { ...activity, perSecond: 1000 / (4 * hourMs) },
  },
  signals: { note: z.object({ text: z.string() }) },
} as const;

type Flow = FlowOf<typeof parts>;

const act = (flow: Flow, name: string): Task<string> => flow.run("act", { key: flow.key, name });

function* note(flow: Flow): Task<string> {
  return (yield* flow.signal("note")).text;
}

/** In deploy 1, a bug runs the `finally` block early. Later deploys ask for its steps only after a note. */
function* locking(flow: Flow, sleepMs: number): Task<string[]> {
  const results = [yield* act(flow, "lock")];
  try {
    if (deploy === 1) throw new TypeError("a bug");
    results.push(yield* note(flow), yield* act(flow, "ship"));
  } catch (error) {
    flow.expect(error, TypeError);
    throw error;
  } finally {
    results.push(yield* act(flow, "unlock"));
    yield* flow.sleep(sleepMs);
  }
  return results;
}

/** A step whose arguments change in deploy 2. */
const charge = (flow: Flow): Task<string> => act(flow, deploy === 1 ? "euros" : "cents");

const programs: Record<string, (flow: Flow) => Task<unknown>> = {
  *done(flow) {
    return [yield* act(flow, "flaky book"), yield* note(flow)];
  },
  *failed(flow) {
    return [yield* act(flow, "book"), yield* act(flow, "failing charge")];
  },
  *stuck(flow) {
    const booked = yield* act(flow, "book");
    if (deploy < 3) throw new Error("a bug");
    return [booked, yield* note(flow), yield* act(flow, "ship")];
  },
  *changed(flow) {
    return [yield* charge(flow), yield* note(flow), yield* act(flow, "ship")];
  },
  *declined(flow) {
    return [yield* act(flow, deploy === 1 ? "failing charge" : "charge"), yield* note(flow)];
  },
  /** The arguments of its second step tell whether its clock has moved while it was stuck. */
  *timed(flow) {
    const began = flow.wallNow;
    const charged = yield* charge(flow);
    if (deploy === 1) throw new TypeError("a bug");
    const quote = yield* act(flow, flow.wallNow - began >= 3000 ? "late quote" : "early quote");
    return [charged, quote, yield* note(flow)];
  },
  shortSleep: (flow) => locking(flow, 1),
  longSleep: (flow) => locking(flow, 6 * hourMs),
  held: (flow) => flow.run("mail", { key: flow.key, name: "mail" }),
  *paced(flow) {
    const poll = (name: string) => flow.run("poll", { key: flow.key, name });
    return [yield* poll("first"), yield* poll("second")];
  },
};

export default defineWorkflow({
  ...parts,
  type: "repairs",
  *run(flow, { program }) {
    const run = programs[program];
    if (run === undefined) throw new TypeError(`There is no program "${program}"`);
    return String(yield* run(flow));
  },
});
