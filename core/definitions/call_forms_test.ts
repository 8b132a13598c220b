// `calls` and `asks` are two forms of the same questions, so a deploy can change from one to the other.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { z } from "zod";
import { boxA, boxB, mail, makeHost } from "../../tests/rigs/hosts.ts";
import type { AnyMessage } from "../contract/agent.ts";
import { requestField } from "../contract/tags.ts";
import type { Host } from "../host/host.ts";
import type { AgentId } from "../id.ts";
import type { Batch, Envelope } from "../messages/envelope.ts";
import { meaningOf } from "../meaning/meaning.ts";
import { defineWorkflow } from "../workflow/define.ts";
import { type AgentDefinition, defineAgent } from "./define.ts";

const key = z.object({ key: z.string() });
const protocol = { log: key, ok: z.object({ count: z.int().default(0) }) };
const durable = z.object({ count: z.int().default(0) });

const audit = (requests: object, log: unknown, more = {}): AgentDefinition =>
  defineAgent(
    { type: "audit", keyedBy: "key", protocol, durable, requests, on: { log }, ...more } as never,
  );

const count = (state, _, ctx) => ctx.update({ count: state.durable.count + 1 });
const audits = {
  answers: audit({ log: "ok" }, (state, _, ctx) => {
    count(state, _, ctx);
    ctx.answer({ type: "ok", count: state.durable.count });
  }),
  returns: audit({ log: "ok" }, (state, _, ctx) => {
    count(state, _, ctx);
    return state.durable;
  }),
  waits: audit({ log: "ok" }, (state, _, ctx) => {
    count(state, _, ctx);
    ctx.setAlarm("later", 1e12);
  }, { timers: ["later"], onTimer: { later: (_, ctx) => ctx.answer({ type: "ok" }) } }),
  isNull: audit({ log: null }, count, { timers: ["later"], onTimer: { later() {} } }),
};

/** The callers by `calls` of this receiver, or without one by `asks`. */
const callers = {
  agent: (audit?: AgentDefinition): AgentDefinition =>
    defineAgent({
      type: "desk",
      keyedBy: "key",
      protocol: { start: key, run: z.object({ output: z.string() }), ...!audit && protocol },
      ...audit ? { calls: { audit } } : { asks: { log: "ok" } },
      requests: { start: "run" },
      durable,
      on: { start: (_, { key }, ctx) => void ctx.ask("audit", { type: "log", key }) },
      onAnswer: {
        [audit ? "audit.log" : "log"]: (_, [{ type }], ctx) =>
          ctx.answer({ type: "run", output: type }),
      },
    } as never),
  workflow: (audit?: AgentDefinition): AgentDefinition =>
    defineWorkflow({
      type: "desk",
      ...audit ? { calls: { audit } } : { protocol, asks: { log: "ok" } },
      input: z.null(),
      output: z.string(),
      *run(flow) {
        return (yield* flow.ask("audit", { type: "log", key: flow.key })).type;
      },
    } as never),
};

/** A caller and its receiver, each on a box of its own. */
class Pair {
  readonly records = new Map([["desk", [] as string[]], ["audit", [] as string[]]]);
  readonly sent: Envelope[] = [];
  readonly #hosts = new Map<string, Host>();
  #now = 0;
  /** Whether the receiver's messages are lost. */
  isCut = false;

  constructor(desk: AgentDefinition, audit: AgentDefinition) {
    this.deploy(desk, audit);
    const start = { type: "start", key: "a", input: null, wait: true, [requestField]: [1, 0, 0] };
    this.start = () => this.#deliver(mail("ann", "desk", start).envelope);
  }

  readonly start: () => void;

  get output(): AnyMessage[string] {
    return this.sent.findLast(({ to }) => to === "ann")?.message.output;
  }

  deploy(...definitions: AgentDefinition[]): void {
    const lines = {
      desk: { type: "desk" },
      audit: { type: "audit", box: boxB },
      ann: { type: "ann", box: "ann" },
    };
    const boots = [...this.records].map(([id, records]) => {
      const host = makeHost(lines as never, definitions, { box: id === "desk" ? boxA : boxB });
      this.#hosts.set(id, host);
      return [
        id,
        host.boot(this.#now, new Map([[id as AgentId, { records: [...records] }]])),
      ] as const;
    });
    for (const [id, batch] of boots) this.#follow(id, batch);
  }

  wait(seconds: number): void {
    for (let second = 0; second < seconds; second++) {
      this.#now += 1000;
      for (const [id, host] of this.#hosts) this.#follow(id, host.step(this.#now, []));
    }
  }

  #deliver(envelope: Envelope): void {
    const host = this.#hosts.get(envelope.to);
    if (host) this.#follow(envelope.to, host.step(this.#now, [{ kind: "mail", envelope }]));
  }

  #follow(id: string, { appends, sends, faults }: Batch): void {
    assertEquals(faults, []);
    this.records.get(id)?.push(...appends.map(({ record }) => record));
    for (const { from, to, message } of this.isCut && id === "audit" ? [] : [...sends]) {
      this.sent.push({ from, to, message });
      this.#deliver({ from, to, message });
    }
  }
}

/** A pair whose receiver has run the request, and whose caller has heard nothing of that. */
function openPair(desk: AgentDefinition, audit: AgentDefinition): Pair {
  const pair = new Pair(desk, audit);
  pair.isCut = true;
  pair.start();
  pair.isCut = false;
  assert(pair.records.get("audit")?.length);
  return pair;
}

for (const [kind, caller] of Object.entries(callers)) {
  Deno.test(`${kind}: the short forms write the same records, and send the same messages`, () => {
    const [long, short] = [[caller(), audits.answers], [caller(audits.returns), audits.returns]]
      .map(([desk, audit]) => {
        const pair = new Pair(desk as AgentDefinition, audit as AgentDefinition);
        pair.start();
        assertEquals(pair.output, "ok");
        return JSON.stringify([[...pair.records], pair.sent, meaningOf(desk as AgentDefinition)]);
      });
    assertEquals(short, long);
  });

  Deno.test(`${kind}: an open question of asks ends under calls, also if its request is null now`, () => {
    const deploys = [
      [audits.answers, audits.returns, "ok"],
      [audits.answers, audits.isNull, "done"],
      [audits.waits, audits.isNull, "done"],
    ] as const;
    for (const [before, after, output] of deploys) {
      const pair = openPair(caller(), before);
      pair.deploy(caller(after), after);
      pair.wait(5);
      assertEquals(pair.output, output);
      assertEquals(pair.records.get("audit")?.join().includes('"count":2'), false);
    }
  });

  Deno.test(`${kind}: a question that waits for ok and gets done fails until its caller has calls`, () => {
    const pair = new Pair(caller(), audits.isNull);
    pair.start();
    assertStringIncludes(
      pair.records.get("desk")?.join() ?? "",
      "audit has answered by done, expected ok",
    );
    pair.deploy(caller(audits.isNull), audits.isNull);
    pair.wait(5);
    assertEquals(pair.output, "done");
  });
}
