// The programs of the model, as data, and the workflows that interpret them. Every step has the id
// of its part in its input, so the outside world can tell what each effect belongs to.

import { z } from "zod";
import { defineWorkflow } from "../../core/workflow/define.ts";
import {
  CancelledError,
  type FlowOf,
  StepFailedError,
  type Task,
} from "../../core/workflow/flow.ts";

export const tickMs = 10_000;
/** Waits are due between two ticks, so that the delay of a step cannot move them to another tick. */
export const raceMs = 6.5 * tickMs;
export const approvalMs = 12.5 * tickMs;

/** The activities that an `act` may have. They are interchangeable, so a deploy can rename one. */
export const actNames = ["mail", "book", "print", "file"] as const;
export const sharedSignal = "approve";

/** What a part is made of. Each first step has `note` in its input, which a deploy may change. */
export type Shape =
  /** One activity or question. If it `isQuoted`, the result of an earlier step is in its input. */
  | {
    kind: "act";
    name: typeof actNames[number] | "charge";
    isStamped: boolean;
    publishes: boolean;
    isQuoted?: true;
  }
  /** `sign`, and then `post` with the signature. */
  | { kind: "pair"; isAsked: boolean; checksSignature: boolean }
  /** `warn`, a sleep, and `purge`. */
  | { kind: "grace"; ms: number }
  /** `request`, a wait for a signal, and then `pay` or `reject`. */
  | { kind: "approval"; signal: string; answerTicks: number | undefined; isRace: boolean }
  /** `call` against a sleep, and then `won` or `lost`. */
  | { kind: "race"; isSlow: boolean }
  /** A child run: `reserve` and `pack`, or `release` if those fail. */
  | { kind: "child"; hasOwnKey: boolean; isSlow: boolean }
  /** `take`, a body, and `undo`. With `hasTwoUndos`, also `hold` after the first, and `free` after the last. */
  | {
    kind: "saga";
    style: "catch" | "guarded" | "finally";
    isShielded: boolean;
    hasTwoUndos?: boolean;
    body: Part[];
  }
  | { kind: "all"; branches: Part[][] }
  | { kind: "throw"; isTypeError: boolean };

export type Part = Shape & { id: number; note?: number };

/** Lists of parts, with a `flow.restart` between each and the next. */
export type Program = Part[][];

/** The lists of parts in a program, at any depth. */
export function listsOf(lists: readonly Part[][]): Part[][] {
  const inner = (part: Part) =>
    part.kind === "saga" ? [part.body] : part.kind === "all" ? part.branches : [];
  return lists.flatMap((list) => [list, ...listsOf(list.flatMap(inner))]);
}

export const partsOf = (lists: readonly Part[][]): Part[] => listsOf(lists).flat();

export const stepInput = z.object({
  id: z.int(),
  note: z.int().optional(),
  stamp: z.number().optional(),
  quote: z.string().optional(),
  signature: z.string().optional(),
  request: z.string().optional(),
  approved: z.string().optional(),
});

export type StepInput = z.infer<typeof stepInput>;

const activity = { input: stepInput, output: z.string(), timeoutMs: 1e9, retryMsMax: 2 * tickMs };

const declare = <Name extends string>(names: readonly Name[]) =>
  Object.fromEntries(names.map((name) => [name, activity])) as Record<Name, typeof activity>;

export const parcel = defineWorkflow({
  type: "parcel",
  input: stepInput,
  output: z.string(),
  activities: declare(["reserve", "pack", "release"]),
  fromClients: ["workflow.repair"],
  *run(flow, input) {
    try {
      yield* flow.run("reserve", input);
      return yield* flow.run("pack", input);
    } catch (error) {
      yield* flow.shield(flow.run("release", input));
      throw error;
    }
  },
});

/** The questions that a run asks the outside world, and the event that it publishes. */
export const tillProtocol = {
  charge: z.object({ input: stepInput }),
  post: z.object({ input: stepInput }),
  receipt: z.object({ text: z.string() }),
  reached: z.object({ part: z.int() }),
};

export const idMax = 40;
const signals = [sharedSignal, ...Array.from({ length: idMax }, (_, id) => `${sharedSignal}${id}`)];
const approval = z.object({ request: z.string() });

const schemas = {
  input: z.int(),
  activities: declare([
    ...actNames,
    ...["quote", "sign", "post", "warn", "purge", "request", "pay", "reject"] as const,
    ...["call", "won", "lost", "take", "undo", "hold", "free"] as const,
  ]),
  signals: Object.fromEntries(signals.map((name) => [name, approval])),
  protocol: tillProtocol,
  asks: { charge: "receipt", post: "receipt" },
  children: { parcel },
} as const;

type Flow = FlowOf<typeof schemas>;

/** The workflow that runs whichever program is deployed. Its input is the index of a list. */
export function orderOf(deployed: () => Program) {
  return defineWorkflow({
    ...schemas,
    type: "order",
    output: z.null(),
    routes: ["till"],
    fromClients: ["start", "status", "cancel", "workflow.repair", "workflow.delete", ...signals],
    *run(flow, phase) {
      const program = deployed();
      yield* performAll(flow, program[phase] ?? []);
      return phase + 1 < program.length ? yield* flow.restart(phase + 1) : null;
    },
  });
}

function* performAll(flow: Flow, parts: readonly Part[]): Task<void> {
  for (const part of parts) yield* perform(flow, part);
}

function* perform(flow: Flow, part: Part): Task<unknown> {
  const { id, note } = part;
  const first = { id, ...note !== undefined && { note } };
  const inSomeOrder = <T>(tasks: Task<T>[]) => id % 2 === 0 ? tasks : tasks.toReversed();
  switch (part.kind) {
    case "act": {
      const quote = part.isQuoted && { quote: yield* flow.run("quote", { id }) };
      const input = { ...first, ...quote, ...part.isStamped && { stamp: flow.wallNow } };
      if (part.name === "charge") yield* flow.ask("till", { type: "charge", input });
      else yield* flow.run(part.name, input);
      if (part.publishes) flow.publish({ type: "reached", part: id });
      return;
    }
    case "pair": {
      const input = { id, signature: yield* flow.run("sign", first) };
      if (part.isAsked) return yield* flow.ask("till", { type: "post", input });
      return yield* flow.run("post", input);
    }
    case "grace":
      yield* flow.run("warn", first);
      yield* flow.sleep(part.ms);
      return yield* flow.run("purge", { id });
    case "approval": {
      const request = yield* flow.run("request", first);
      const answer = part.isRace
        ? yield* flow.race(inSomeOrder<{ request: string } | void>([
          flow.signal(part.signal),
          flow.sleep(approvalMs),
        ]))
        : yield* flow.signal(part.signal, { timeoutMs: approvalMs });
      if (!answer) return yield* flow.run("reject", { id });
      return yield* flow.run("pay", { id, request, approved: answer.request });
    }
    case "race": {
      const tasks = inSomeOrder<string | void>([flow.run("call", first), flow.sleep(raceMs)]);
      return yield* flow.run((yield* flow.race(tasks)) ? "won" : "lost", { id });
    }
    case "child":
      return yield* flow.child("parcel", first, part.hasOwnKey ? { key: `parcel${id}` } : {});
    case "saga":
      return yield* performSaga(flow, part, first);
    case "all":
      return yield* flow.all(part.branches.map((branch) => performAll(flow, branch)));
    case "throw":
      throw part.isTypeError ? new TypeError("a bug") : new Error("a bug");
  }
}

function* performSaga(flow: Flow, saga: Part & { kind: "saga" }, first: StepInput): Task<void> {
  const { id, style, isShielded, body } = saga;
  function* undoAll(): Task<void> {
    yield* flow.run("undo", { id });
    if (saga.hasTwoUndos) yield* flow.run("free", { id });
  }
  const undo = () => isShielded ? flow.shield(undoAll()) : undoAll();
  try {
    yield* flow.run("take", first);
    if (saga.hasTwoUndos) yield* flow.run("hold", { id });
    yield* performAll(flow, body);
  } catch (error) {
    const isMeant = error instanceof StepFailedError || error instanceof CancelledError;
    if (style === "catch" || (style === "guarded" && isMeant)) yield* undo();
    throw error;
  } finally {
    if (style === "finally") yield* undo();
  }
}
