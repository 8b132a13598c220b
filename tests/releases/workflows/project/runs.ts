// A workflow whose input names one of many small programs. Several are wrong on purpose: users have stored such runs.
// A program passes what it has seen to a later step, whose stored digest then fails a replay that sees anything else.

import { defineWorkflow, type FlowOf, type Task } from "ovid";
import { z } from "zod";
import { deploy, hourMs } from "./deploy.ts";
import { deskProtocol } from "./desk.ts";

const input = z.object({
  program: z.string(),
  round: z.int().default(1),
  cents: z.int().transform((euros) => euros * 100).optional(),
});
const output = z.string();
const parts = {
  input,
  output,
  activities: {
    act: {
      input: z.object({ key: z.string(), name: z.string(), seen: z.array(z.number()) }),
      output,
      attempts: Infinity,
      timeoutMs: hourMs,
    },
  },
  signals: { go: z.object({}), win: z.object({}), note: z.object({ text: z.string() }) },
  protocol: deskProtocol,
  asks: { claim: "claimed" },
  children: { children: { input, output } },
} as const;

type Flow = FlowOf<typeof parts>;
type Program = (flow: Flow, given: z.infer<typeof input>) => Task<unknown>;

const longMs = 6 * hourMs;

const act = (flow: Flow, name: string, ...seen: number[]): Task<string> =>
  flow.run("act", { key: flow.key, name, seen });

const child = (flow: Flow, program: string, round = 1): Task<string> =>
  flow.child("children", { program, round }, { key: `${flow.key}/child` });

function* note(flow: Flow): Task<string> {
  return (yield* flow.signal("note")).text;
}

function* win(flow: Flow): Task<string> {
  yield* flow.signal("win");
  return "won";
}

function* ticket(flow: Flow, isSlow: boolean): Task<number> {
  return (yield* flow.ask("desk", { type: "claim", key: flow.key, isSlow })).ticket;
}

/** Waits until it is cancelled, and then runs the activity `undo`. */
function* undoing(flow: Flow, undo: string): Task<void> {
  try {
    yield* flow.sleep(Infinity);
  } catch (error) {
    flow.expect(error);
    throw error;
  } finally {
    yield* act(flow, undo);
  }
}

/** The value or the error of a task, as text. */
function* outcomeOf(flow: Flow, task: Task<unknown>): Task<string> {
  try {
    return String(yield* task);
  } catch (error) {
    flow.expect(error);
    return String(error);
  }
}

/** Reports the outcome of a task as an effect, and returns it after the signal `go`. */
function* report(flow: Flow, task: Task<unknown>): Task<string> {
  const outcome = yield* outcomeOf(flow, task);
  yield* act(flow, `saw ${outcome}`);
  yield* flow.signal("go");
  return outcome;
}

function bug(): never {
  throw new TypeError("a bug");
}

const waiting: Record<string, Program> = {
  done: (flow, { round }) => act(flow, `bill ${round}`),
  failed: (flow) => act(flow, "failing charge"),
  *activity(flow) {
    return [yield* act(flow, "book"), yield* act(flow, "slow pay"), yield* act(flow, "ship")];
  },
  retry: (flow) => act(flow, "retried pay"),
  *sleep(flow) {
    const since = flow.wallNow;
    yield* act(flow, "draw", flow.random(), flow.random(), since);
    yield* flow.sleep(longMs);
    return [flow.wallNow - since >= longMs, flow.version];
  },
  *signal(flow) {
    return [yield* note(flow), yield* note(flow)];
  },
  *keptSignals(flow) {
    return [yield* win(flow), yield* note(flow), yield* note(flow)];
  },
  *timeout(flow) {
    const first = yield* flow.signal("go", { timeoutMs: 1 });
    return `${first} ${yield* flow.signal("go", { timeoutMs: longMs })}`;
  },
  *ask(flow) {
    return [yield* ticket(flow, false), yield* ticket(flow, true), yield* ticket(flow, false)];
  },
  child: (flow) => child(flow, "activity"),
  unnamedChild: (flow) => flow.child("children", { program: "timeout" }),
  all: (flow) =>
    flow.all([note(flow), act(flow, "slow pay"), ticket(flow, true), child(flow, "timeout")]),
  race: (flow) => flow.race([undoing(flow, "undo"), note(flow), win(flow)]),
  *shield(flow) {
    const paid = yield* flow.shield(act(flow, "slow pay"));
    return [paid, yield* outcomeOf(flow, act(flow, "ship"))];
  },
  parsedInput: (flow, { cents, round }) => report(flow, act(flow, `pay ${cents} in ${round}`)),
  parsedChildInput: (flow) =>
    flow.child("children", { program: "slowBill", cents: 5 }, { key: `${flow.key}/child` }),
  slowBill: (flow, { cents }) => act(flow, `slow bill ${cents}`),
};

const failing: Record<string, Program> = {
  failedStep: (flow) => report(flow, act(flow, "failing charge")),
  failedChild: (flow) => report(flow, child(flow, "failed")),
  failedAll: (flow) =>
    report(flow, flow.all([undoing(flow, "failing undo"), child(flow, "failed")])),
  *usedChildKey(flow) {
    yield* child(flow, "done", 1);
    return yield* report(flow, child(flow, "done", 2));
  },
  *forgottenYield(flow) {
    // The ticket that was claimed here never began.
    return yield* report(flow, act(flow, "ship"));
  },
  *reusedGenerator(flow) {
    const charge = (function* () {
      return yield* act(flow, "failing charge");
    })();
    yield* outcomeOf(flow, charge);
    return yield* report(flow, Object(charge));
  },
};

const cancelled: Record<string, Program> = {
  undo: (flow) => undoing(flow, "undo"),
  slowUndo: (flow) => undoing(flow, "slow undo"),
  failingUndo: (flow) => undoing(flow, "failing undo"),
  caughtCancel: (flow) => report(flow, flow.sleep(Infinity)),
  *billing(flow) {
    for (let month = 1; month <= 3; month++) {
      yield* act(flow, `bill ${month} after ${yield* outcomeOf(flow, note(flow))}`);
    }
    return "billed";
  },
  childUndoes: (flow) => child(flow, "slowUndo"),
  childUndoFailed: (flow) => report(flow, child(flow, "failingUndo")),
  allUndoFailed: (flow) => report(flow, flow.all([note(flow), undoing(flow, "failing undo")])),
};

const raced: Record<string, Program> = {
  lostRace: (flow) => report(flow, flow.race([undoing(flow, "undo"), win(flow)])),
  loserUndoes: (flow) => flow.race([undoing(flow, "slow undo"), win(flow)]),
  loserUndoFailed: (flow) => report(flow, flow.race([undoing(flow, "failing undo"), win(flow)])),
  losingChildUndoFailed: (flow) => report(flow, flow.race([child(flow, "failingUndo"), win(flow)])),
  loserIsShielded: (flow) => flow.race([flow.shield(act(flow, "slow pay")), win(flow)]),
  loserGoesOn: (flow) => flow.race([report(flow, flow.sleep(Infinity)), win(flow)]),
  *loserTookSignal(flow) {
    yield* flow.race([flow.all([note(flow), flow.sleep(Infinity)]), win(flow)]);
    return yield* report(flow, note(flow));
  },
};

const restarted: Record<string, Program> = {
  *restart(flow, { program, round, cents }) {
    yield* act(flow, `round ${round}: ${yield* note(flow)} ${cents}`);
    yield* flow.signal("go");
    return round < 3 ? yield* flow.restart({ program, round: round + 1, cents: round }) : round;
  },
  *restartInTry(flow, { program, round }) {
    try {
      yield* act(flow, `lock ${round}`);
      yield* flow.signal("go");
      return round === 1 ? yield* flow.restart({ program, round: 2 }) : round;
    } catch (error) {
      flow.expect(error);
      throw error;
    } finally {
      yield* act(flow, `unlock ${round}`);
    }
  },
  *restartBesideShield(flow, { program, round }) {
    if (round === 2) return yield* note(flow);
    function* again(): Task<never> {
      yield* win(flow);
      return yield* flow.restart({ program, round: 2 });
    }
    yield* flow.all([flow.shield(report(flow, flow.sleep(longMs))), child(flow, "undo"), again()]);
  },
};

const buggy: Record<string, Program> = {
  *stuck(flow) {
    const booked = yield* act(flow, "book");
    if (deploy < 3) bug();
    return [booked, yield* note(flow), yield* note(flow)];
  },
  neverMended: bug,
  /** Mended as the manual of 0.1.0 says: the new code repeats the step that `finally` has taken. */
  *stuckAfterFinally(flow) {
    try {
      yield* act(flow, "lock");
      if (deploy < 3) bug();
      if (flow.key === "stuckAfterFinally") yield* act(flow, "unlock");
      return yield* note(flow);
    } catch (error) {
      flow.expect(error, TypeError);
      throw error;
    } finally {
      yield* act(flow, "unlock");
    }
  },
  *caughtBug(flow) {
    try {
      yield* act(flow, "book");
      bug();
    } catch (error) {
      flow.expect(error, TypeError);
      return yield* report(flow, act(flow, "fall back"));
    }
  },
};

const programs = { ...waiting, ...failing, ...cancelled, ...raced, ...restarted, ...buggy };

export default defineWorkflow({
  ...parts,
  type: "runs",
  version: Math.min(deploy, 2),
  *run(flow, given) {
    return String(yield* (programs[given.program] ?? bug)(flow, given));
  },
});
