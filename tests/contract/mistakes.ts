// A beginner's mistakes in a service. Each fails, and has no effect. With `strict: false`, a
// request that nothing can answer is reported. Right programs that answer late meet neither.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import type { WorkView } from "../../core/messages/inspection.ts";
import { Office } from "./offices.ts";
import { begin, untilLine } from "./services.ts";

/** A request whose first step does `acts`, and whose later steps do `later`. */
const write = (key: string, acts: string[], later: string[] = []) => ({
  type: "write",
  key,
  acts,
  later,
});
const diary = (...lines: string[]) => ({ type: "diary", lines });

const acts = {
  answer: (ctx) => ctx.answer(diary("answered")),
  answerByName: (ctx) => ctx.answer(diary("answered"), ctx.request),
  leak: (ctx, _state, message) => ctx.answer({ ...diary(`${message.extra}`), secret: 1 }),
  send: (ctx) => ctx.send("probe", diary()),
  sendTo: (ctx) => ctx.sendTo(ctx.from, diary()),
  reply: (ctx) => ctx.reply(diary()),
  setTimer: (ctx) => ctx.setTimer("wake", 1),
  clearTimer: (ctx) => ctx.clearTimer("wake"),
  askPlainly: (ctx) => ctx.ask("probe", write("other", ["answer"]), { durable: false }),
  ask: (ctx) => ctx.ask("probe", write("other", ["answer"])),
  askKeeper: (ctx) => ctx.askTo(ctx.self, write(`${ctx.key}+`, ["keep"])),
  askForgetful: (ctx) => ctx.ask("probe", write(`${ctx.key}+`, []), { durable: true }),
  askUnheard: (ctx) => ctx.ask("probe", { type: "read", key: "other" }),
  run: (ctx) => ctx.run("job", null),
  runUnheard: (ctx) => ctx.run("chore", null),
  setAlarm: (ctx) => ctx.setAlarm("wake", ctx.wallNow + 20),
  clearAlarm: (ctx) => ctx.clearAlarm("wake"),
  delete: (ctx) => ctx.delete(),
  name: (ctx) => ctx.request,
  remember: (ctx, state) => state.request = ctx.request,
  keep: (ctx, _state, { request = ctx.request }) => ctx.update({ kept: JSON.stringify([request]) }),
  forget: (ctx) => ctx.clear("kept"),
  passOn: (ctx) =>
    ctx.ask("probe", { ...write(`${ctx.key}+`, ["keep", "answer"]), request: ctx.request }),
  release: (ctx, { durable }) => ctx.answer(diary("released"), JSON.parse(durable.kept)[0]),
};

const names = z.array(z.string()).default([]);
const script = z.object({
  key: z.string(),
  acts: names,
  later: names,
  request: z.string().optional(),
});

function goOn(state, ctx): void {
  if (ctx.key.startsWith("query")) return ctx.key === "query right" ? acts.answer(ctx) : undefined;
  ctx.update({ lines: [...state.durable.lines, "later"] });
  for (const act of state.durable.later) acts[act](ctx, state, {});
}

/** Version 2 is the mended code, whose later steps all answer. */
function noviceOf(strict: boolean, version: number) {
  const later = (state, ctx) => version === 1 ? goOn(state, ctx) : acts.answer(ctx);
  const activity = { input: z.null(), output: z.string() };
  return defineAgent({
    type: "probe",
    strict,
    keyedBy: "key",
    protocol: { write: script, read: script, diary: z.object({ lines: names }) },
    requests: { write: "diary" },
    queries: { read: "diary" },
    asks: { write: "diary", read: "diary" },
    timers: ["wake"],
    activities: { job: activity, chore: activity },
    durable: z.object({ lines: names, later: names, kept: z.string().optional() }),
    init: () => ({ request: "" }),
    on: {
      write(state, message, ctx) {
        ctx.update({ lines: [...state.durable.lines, "first"], later: message.later });
        for (const act of message.acts) acts[act](ctx, state, message);
      },
      read(state, message, ctx) {
        if (message.acts.length === 0) ctx.answer(diary(...state.durable.lines));
        for (const act of message.acts) acts[act](ctx, state, message);
      },
    },
    onAnswer: { write: (state, _answers, ctx) => later(state, ctx) },
    onResult: { job: (state, _result, ctx) => later(state, ctx) },
    onTimer: { wake: later },
  });
}

const unanswered = /Cannot leave (write|read) with no way to an answer: return the answer/;
const unansweredLater = /Cannot leave (write|read) with no way to an answer: call ctx.answer/;
const deadEnds = [[], ["name"], ["runUnheard"], ["askUnheard"], ["setAlarm", "clearAlarm"]];
const kindsOfWork = ["run", "ask", "setAlarm"];

async function failing(office: Office, key?: string): Promise<WorkView[]> {
  const { items } = await office.ask({ type: "ovid.failing" });
  return (items as WorkView[]).filter((each) => each.key === (key ?? each.key));
}

/** Repeats a request until it is reported, and returns the id of the report. */
async function reported(office: Office, request, key = request.key): Promise<string> {
  let found: WorkView | undefined;
  await office.insist(request, async () => {
    found = (await failing(office, key)).find(({ kind }) => kind === "request");
    return found !== undefined;
  });
  assert(found?.name === "write");
  return found.id;
}

const act = (office: Office, action: string, work: string, value = {}) =>
  office.ask({ type: "ovid.work", action, work, ...action === "resolve" && { value } });

type Check = (office: Office) => Promise<void>;

const always: Record<string, Check> = {
  async "a later step can answer"(office) {
    for (const key of kindsOfWork) {
      office.served.add(key);
      assertEquals((await office.ask(write(key, [key], ["answer"]))).lines, ["answered"]);
    }
    for (const acts of [["ask", "ask"], ["answerByName"]]) {
      const { lines } = await office.ask({ type: "read", key: "query right", acts });
      assertEquals(lines, ["answered"]);
    }
    assertEquals(await failing(office), []);
  },
  async "a request that is kept or passed on raises no alarm"(office) {
    for (const [key, keeper] of [["keep", "keep"], ["passOn", "passOn+"]]) {
      office.served.add(key);
      const request = office.tagged(write(key, ["run", key, "setAlarm"]));
      const steps = key === "keep" ? 3 : 4;
      await office.insist(request, async () => (await office.lines(key)).length === steps);
      assertEquals(await failing(office), []);
      // Another shard could not record the answer.
      if (keeper !== key && office.shard.into !== undefined) continue;
      await office.ask(write(keeper, ["release", "answer"]));
      assertEquals((await office.ask(request)).lines, ["released"]);
    }
  },
  async "a request that another one displaces is reported, also after a crash"(office) {
    const request = office.tagged(write("a", ["keep"]), { key: "click" });
    await begin(office, request);
    await begin(office, office.tagged(write("a", ["keep"])));
    const id = await reported(office, request);
    await office.crash();
    assertEquals(await reported(office, request), id);
    assertMatch(`${(await act(office, "retry", id)).why}`, /resolve it with an answer, or cancel/);
    assertMatch(`${(await act(office, "resolve", id, { lines: 1 })).why}`, /schema refuses/);
    await act(office, "resolve", id, { lines: ["by hand"] });
    assertEquals(await failing(office), []);
    await office.crash();
    assertEquals((await office.ask(request)).lines, ["by hand"]);
  },
};

const withStrict: Record<string, Check> = {
  async "unknown fields neither arrive nor leave"(office) {
    assertEquals(await office.ask({ ...write("a", ["leak"]), extra: 1 }), diary("undefined"));
  },
  async "a question survives a crash"(office) {
    const request = office.tagged(write("a", ["askKeeper"], ["answer"]));
    await begin(office, request, "a+");
    await office.crash();
    await office.ask(write("a+", ["release", "answer"]));
    assertEquals((await office.ask(request)).lines, ["answered"]);
  },
  async "a call that does not survive a crash throws, and names its replacement"(office) {
    const advice = {
      send: /Use ctx.ask, or set strict: false$/,
      sendTo: /Use ctx.askTo, or set strict: false$/,
      reply: /Use ctx.answer, or set strict: false$/,
      setTimer: /Use ctx.setAlarm, or set strict: false$/,
      clearTimer: /Use ctx.clearAlarm, or set strict: false$/,
      askPlainly: /Leave the option out, or set strict: false$/,
    };
    for (const [call, wanted] of Object.entries(advice)) {
      assertMatch(`${(await office.ask(write("a", ["answer", call]))).why}`, wanted);
    }
    assertEquals(await office.lines("a"), []);
  },
  async "a first step with no way to an answer fails, and has no effect"(office) {
    for (const acts of [...deadEnds, ["remember"], ["delete"]]) {
      assertMatch(`${(await office.ask(write("a", acts))).why}`, unanswered);
    }
    assertEquals([await office.lines("a"), office.attempts, await failing(office)], [[], [], []]);
  },
  async "a query with no way to an answer fails"(office) {
    for (const [act, advice] of [["name", unanswered], ["ask", unansweredLater]] as const) {
      assertMatch(`${(await office.ask({ type: "read", key: "query", acts: [act] })).why}`, advice);
    }
  },
  async "a later step takes effect if the first may have forgotten to answer"(office) {
    for (const key of kindsOfWork) {
      office.served.add(key);
      await act(office, "cancel", await reported(office, office.tagged(write(key, [key]))));
      assertEquals(await office.lines(key), ["first", "later"]);
    }
    assertEquals(await failing(office), []);
  },
  async "a later step that drops its request from the state fails until the code is mended"(
    office,
  ) {
    const requests = kindsOfWork.map((key) => office.tagged(write(key, ["keep", key], ["forget"])));
    for (const [at, key] of kindsOfWork.entries()) {
      office.served.add(key);
      await reported(office, requests[at]);
      const work = (await failing(office, key)).find(({ kind }) => kind !== "request");
      assertMatch(`${work?.error}`, unansweredLater);
      assertEquals(await office.lines(key), ["first"]);
    }
    await office.upgrade();
    for (const request of requests) assertEquals((await office.ask(request)).lines, ["answered"]);
    assertEquals(await failing(office), []);
  },
};

const withoutStrict: Record<string, Check> = {
  async "a step with no way to an answer takes effect, and its request is reported"(office) {
    for (const acts of [...deadEnds, ...kindsOfWork.map((kind) => [kind])]) {
      const key = `after ${acts}`;
      office.served.add(key);
      const request = office.tagged(write(key, acts));
      await act(office, "cancel", await reported(office, request));
      assertMatch(`${(await office.ask(request)).why}`, /an operator has cancelled it/);
      await untilLine(office, key, "first");
    }
    assertEquals(await failing(office), []);
  },
  async "a request whose holder was lost in a crash is reported"(office) {
    for (const key of ["remember", "askKeeper"]) {
      const request = office.tagged(write(key, [key]));
      await begin(office, request);
      if (!office.mayMove) assertEquals(await failing(office, key), []);
      await office.crash();
      await reported(office, request);
    }
  },
  async "a cancel also ends the question and the request that wait for it"(office) {
    const request = office.tagged(write("a", ["askForgetful"], ["answer"]));
    await act(office, "cancel", await reported(office, request, "a+"));
    assertMatch(`${(await office.ask(request)).why}`, /an operator has cancelled it/);
    assertEquals(await failing(office), []);
  },
};

/** Declares the tests for one deployment. */
export function testMistakes(
  kind: "simulated" | "real",
  where: string,
  home: object,
  test: (name: string, run: () => Promise<void>) => void = Deno.test,
): void {
  for (const strict of [true, false]) {
    const checks = { ...always, ...strict ? withStrict : withoutStrict };
    for (const [claim, check] of Object.entries(checks)) {
      test(`${strict ? "with" : "without"} strict, ${where}, ${kind}: ${claim}`, async () => {
        await using office = await Office.open(kind, home, (version) => noviceOf(strict, version));
        await check(office);
      });
    }
  }
}
