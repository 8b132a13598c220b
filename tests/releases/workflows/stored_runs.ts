// The runs in the archives, by their keys: what the release was sent, what a test sends, and what must follow.
// write.ts has checked each value here against the release itself. project/runs.ts has the programs.

import type { Json } from "../../../core/data/data.ts";

export interface Message {
  readonly type: string;
  readonly [field: string]: Json;
}

/** How a run ends: its output if it is done. */
export type End = string | { readonly status: string; readonly error: string };

export interface StoredRun {
  /** What the release was sent. The run has come to rest after each message. */
  readonly before: readonly Message[];
  /** The stored status; default `running`. */
  readonly status?: string;
  /** What a test sends to end the run. */
  readonly after?: readonly Message[];
  /** The activities that the run and its child have begun under the release, and those that they begin later. */
  readonly effects?: readonly [before: readonly string[], after?: readonly string[]];
  /** A later effect that the release omits by mistake. No stored step depends on it. */
  readonly optionalEffect?: string;
  readonly end: End;
}

export type StoredRuns = Readonly<Record<string, StoredRun>>;

const start = (program: string, more = {}): Message => ({
  type: "start",
  input: { program, ...more },
});
const note = (text: string): Message => ({ type: "note", text });
const [go, win, cancel] = [{ type: "go" }, { type: "win" }, { type: "cancel" }];
const cancelled: End = { status: "cancelled", error: "it was cancelled" };
const cancelledError = "CancelledError: it was cancelled";
const declinedError = "StepFailedError: declined";

/** A run that has reported an outcome after these effects, and waits for `go` to return it. */
function reported(before: Message[], effects: string[], outcome: string): StoredRun {
  return { before, after: [go], effects: [[...effects, `saw ${outcome}`]], end: outcome };
}

/** A run that is stuck after these effects, and that no deploy mends. */
function abandoned(program: string, effects: string[]): StoredRun {
  const after = [{ ...cancel, force: true }];
  return { before: [start(program)], status: "stuck", after, effects: [effects], end: cancelled };
}

/** The runs as release 0.1.0 has stored them. */
const storedRuns: StoredRuns = {
  done: {
    before: [start("done")],
    status: "done",
    after: [start("failed")],
    effects: [["bill 1"]],
    end: "BILL 1",
  },
  failed: {
    before: [start("failed")],
    status: "failed",
    effects: [["failing charge"]],
    end: { status: "failed", error: "declined" },
  },
  cancelled: {
    before: [start("undo"), cancel],
    status: "cancelled",
    effects: [["undo"]],
    end: cancelled,
  },
  earlySignal: {
    before: [note("a")],
    status: "unknown",
    after: [start("signal"), note("b")],
    end: "a,b",
  },

  activity: {
    before: [start("activity")],
    effects: [["book", "slow pay"], ["ship"]],
    end: "BOOK,SLOW PAY,SHIP",
  },
  retry: { before: [start("retry")], effects: [["retried pay"]], end: "RETRIED PAY" },
  sleep: { before: [start("sleep")], effects: [["draw"]], end: "true,1" },
  signal: { before: [start("signal"), note("a")], after: [note("b")], end: "a,b" },
  keptSignals: {
    before: [note("a"), start("keptSignals"), note("b"), note("never taken")],
    after: [win],
    end: "won,a,b",
  },
  timeout: { before: [start("timeout")], end: "undefined undefined" },
  ask: { before: [start("ask")], end: "1,2,3" },
  child: {
    before: [start("child")],
    effects: [["book", "slow pay"], ["ship"]],
    end: "BOOK,SLOW PAY,SHIP",
  },
  unnamedChild: { before: [start("unnamedChild")], end: "undefined undefined" },
  all: {
    before: [start("all"), note("a")],
    effects: [["slow pay"]],
    end: "a,SLOW PAY,1,undefined undefined",
  },
  race: { before: [start("race")], after: [note("a")], effects: [[], ["undo"]], end: "a" },
  shield: { before: [start("shield")], effects: [["slow pay"], ["ship"]], end: "SLOW PAY,SHIP" },
  parsedInput: reported([start("parsedInput", { cents: 5 })], ["pay 500 in 1"], "PAY 500 IN 1"),
  parsedChildInput: {
    before: [start("parsedChildInput")],
    effects: [["slow bill 500"]],
    end: "SLOW BILL 500",
  },

  failedStep: reported([start("failedStep")], ["failing charge"], declinedError),
  failedChild: reported([start("failedChild")], ["failing charge"], declinedError),
  failedAll: reported([start("failedAll")], ["failing charge", "failing undo"], declinedError),
  usedChildKey: reported([start("usedChildKey")], ["bill 1"], "BILL 1"),
  forgottenYield: reported([start("forgottenYield")], ["ship"], "SHIP"),
  reusedGenerator: reported([start("reusedGenerator")], ["failing charge"], "undefined"),

  cancelAhead: {
    before: [start("undo")],
    after: [cancel],
    effects: [[], ["undo"]],
    end: cancelled,
  },
  caughtCancel: reported([start("caughtCancel"), cancel], [], cancelledError),
  ignoredSecondCancel: {
    before: [start("billing"), cancel, cancel, note("a")],
    after: [note("b")],
    effects: [[`bill 1 after ${cancelledError}`, "bill 2 after a"], ["bill 3 after b"]],
    end: "billed",
  },
  cancelInUndo: {
    before: [start("slowUndo"), cancel, cancel],
    effects: [["slow undo"]],
    end: cancelled,
  },
  cancelInShield: {
    before: [start("shield"), cancel],
    effects: [["slow pay"]],
    end: `SLOW PAY,${cancelledError}`,
  },
  childUndoes: { before: [start("childUndoes"), cancel], effects: [["slow undo"]], end: cancelled },
  childUndoFailed: reported([start("childUndoFailed"), cancel], ["failing undo"], cancelledError),
  allUndoFailed: reported([start("allUndoFailed"), cancel], ["failing undo"], declinedError),

  lostRace: reported([start("lostRace"), win], ["undo"], "won"),
  loserUndoes: { before: [start("loserUndoes"), win], effects: [["slow undo"]], end: "won" },
  loserUndoFailed: reported([start("loserUndoFailed"), win], ["failing undo"], "won"),
  losingChildUndoFailed: reported([start("losingChildUndoFailed"), win], ["failing undo"], "won"),
  loserIsShielded: { before: [start("loserIsShielded"), win], effects: [["slow pay"]], end: "won" },
  loserGoesOn: {
    before: [start("loserGoesOn"), win],
    after: [go],
    effects: [[`saw ${cancelledError}`]],
    end: "won",
  },
  loserTookSignal: reported([start("loserTookSignal"), note("a"), win, note("b")], [], "b"),
  waitsForLostSignal: {
    before: [start("loserTookSignal"), note("a"), win],
    after: [note("b"), go],
    effects: [[], ["saw b"]],
    end: "b",
  },

  restart: {
    before: [start("restart", { cents: 5 }), note("a"), note("b"), note("c"), go],
    after: [go, go],
    effects: [["round 1: a 500", "round 2: b 100"], ["round 3: c 200"]],
    end: "3",
  },
  restartInTry: {
    before: [start("restartInTry"), go],
    after: [go],
    effects: [["lock 1", "lock 2"], ["unlock 2"]],
    end: "2",
  },
  restartInTryAhead: {
    before: [start("restartInTry")],
    after: [go, go],
    effects: [["lock 1"], ["lock 2", "unlock 2"]],
    optionalEffect: "unlock 1",
    end: "2",
  },
  restartBesideShield: {
    before: [start("restartBesideShield"), win],
    after: [note("a")],
    effects: [["undo"]],
    end: "a",
  },

  stuck: {
    before: [start("stuck"), note("a")],
    status: "stuck",
    after: [note("b")],
    effects: [["book"]],
    end: "BOOK,a,b",
  },
  cancelWhileStuck: {
    before: [start("stuck"), cancel],
    status: "stuck",
    effects: [["book"]],
    end: cancelled,
  },
  neverMended: abandoned("neverMended", []),
  stuckAfterFinally: {
    before: [start("stuckAfterFinally")],
    status: "stuck",
    after: [note("a")],
    effects: [["lock", "unlock"], ["unlock"]],
    end: "a",
  },
  caughtBug: reported([start("caughtBug")], ["book", "fall back"], "FALL BACK"),
};

/** The runs that take another course by the rules of format 5. */
const changedInFormat5: StoredRuns = {
  usedChildKey: abandoned("usedChildKey", ["bill 1"]),
  reusedGenerator: abandoned("reusedGenerator", ["failing charge"]),
  ignoredSecondCancel: {
    before: [start("billing"), cancel, cancel],
    after: [note("a")],
    effects: [[`bill 1 after ${cancelledError}`, `bill 2 after ${cancelledError}`], [
      "bill 3 after a",
    ]],
    end: "billed",
  },
  cancelInUndo: {
    before: [start("slowUndo"), cancel, cancel],
    status: "cancelled",
    effects: [["slow undo"]],
    end: cancelled,
  },
  childUndoFailed: reported([start("childUndoFailed"), cancel], ["failing undo"], declinedError),
  loserUndoFailed: reported([start("loserUndoFailed"), win], ["failing undo"], declinedError),
  losingChildUndoFailed: reported(
    [start("losingChildUndoFailed"), win],
    ["failing undo"],
    declinedError,
  ),
  restartInTry: {
    before: [start("restartInTry"), go],
    after: [go],
    effects: [["lock 1", "unlock 1", "lock 2"], ["unlock 2"]],
    end: "2",
  },
  restartInTryAhead: {
    before: [start("restartInTry")],
    after: [go, go],
    effects: [["lock 1"], ["unlock 1", "lock 2", "unlock 2"]],
    end: "2",
  },
  restartBesideShield: {
    before: [start("restartBesideShield"), win],
    after: [note("a"), go],
    effects: [["undo"], ["saw undefined"]],
    end: "a",
  },
};

const { earlySignal: _, ...startedRuns } = storedRuns;

/** In format 8, a signal needs a run that has started, and a second cancel does nothing. */
const runsOfFormat8: StoredRuns = {
  ...startedRuns,
  ...Object.fromEntries(
    Object.entries(changedInFormat5)
      .filter(([key]) => key !== "ignoredSecondCancel" && key !== "cancelInUndo"),
  ),
  keptSignals: {
    before: [start("keptSignals"), note("a"), note("b"), note("never taken")],
    after: [win],
    end: "won,a,b",
  },
};

/** The runs of a release, given its version or the name of one of its archives. */
export function runsOf(name: string): StoredRuns {
  if (name.startsWith("0.1.0")) return storedRuns;
  return /^0\.[2-6]\.0/.test(name) ? { ...storedRuns, ...changedInFormat5 } : runsOfFormat8;
}
