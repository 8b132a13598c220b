// The context of a strict agent lacks the methods whose effects a crash can undo.

import { z } from "zod";
import type { ContextOf } from "../../../core/contract/agent.ts";
import { defineAgent } from "../../../core/definitions/define.ts";

type Volatile = "send" | "sendTo" | "reply" | "setTimer" | "clearTimer";

declare function hasNone<C>(
  ctx: C & ([keyof C & Volatile] extends [never] ? unknown : never),
): void;
declare function hasAll(ctx: Record<Volatile, unknown>): void;

const plain = {
  protocol: { get: z.object({}), got: z.object({}), look: z.object({}), seen: z.object({}) },
  asks: { look: "seen" },
  timers: ["due"],
  activities: { job: { input: z.null(), output: z.null() } },
} as const;
const service = { ...plain, requests: { get: "got" } } as const;
const reader = { ...plain, queries: { get: "got" } } as const;
const lenient = { ...service, strict: false } as const;
const careful = { ...plain, strict: true } as const;

function answer(ctx: ContextOf<typeof service>): void {
  ctx.setAlarm("due", ctx.wallNow);
  ctx.run("job", null);
  ctx.ask("other", { type: "look" });
  ctx.answer({ type: "got" });
  // @ts-expect-error: A service cannot send plain messages.
  ctx.reply({ type: "got" });
}

defineAgent({
  ...service,
  type: "service",
  start: (_state, ctx) => hasNone(ctx),
  on: {
    get(_state, _get, ctx) {
      hasNone(ctx);
      answer(ctx);
      // @ts-expect-error: A service has alarms instead.
      ctx.setTimer("due", 1);
    },
  },
  onAnswer: { look: (_state, _answers, ctx) => hasNone(ctx) },
  onTimeout: { look: (_state, _look, ctx) => hasNone(ctx) },
  onFailure: { look: (_state, _look, ctx) => hasNone(ctx) },
  onResult: { job: (_state, _result, ctx) => hasNone(ctx) },
  onTimer: { due: (_state, ctx) => hasNone(ctx) },
  onStop: (_state, ctx) => hasNone(ctx),
});

// The options may come after the handlers.
defineAgent({ ...plain, type: "a", on: { get: (_, __, ctx) => hasNone(ctx) }, ...reader });
defineAgent({ ...service, type: "b", on: { get: (_, __, ctx) => hasAll(ctx) }, strict: false });
defineAgent({ ...plain, type: "c", on: { get: (_, __, ctx) => hasAll(ctx) } });
defineAgent({ ...plain, type: "d", requests: {}, on: { get: (_, __, ctx) => hasAll(ctx) } });
defineAgent({ ...careful, type: "e", on: {}, start: (_, ctx) => hasNone(ctx) });
defineAgent({ ...lenient, type: "f", on: { get: (_, __, ctx) => answer(ctx) } });

declare function contextOf<S extends typeof plain>(
  parts: S,
): ContextOf<S>;

hasNone(contextOf(service));
hasNone(contextOf(reader));
hasNone(contextOf(careful));
hasAll(contextOf(plain));
hasAll(contextOf(lenient));
// @ts-expect-error: It has them.
hasNone(contextOf(plain));

// A function that may send cannot get the context of a service.
declare function maySend(ctx: ContextOf<typeof plain>): void;

defineAgent({
  ...service,
  type: "g",
  // @ts-expect-error: Its context lacks `send`.
  on: { get: (_state, _get, ctx) => maySend(ctx) },
});
