// A handover, stage by stage, on hosts whose mail is never lost. tests/sim/move_test.ts adds the faults.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import type { AnyMessage } from "../../../core/contract/agent.ts";
import { isConfigAgent } from "../../../core/grid/change.ts";
import { planChange } from "../../../core/config/change/plan.ts";
import { parseGrid } from "../../../core/config/parse.ts";
import { type AgentDefinition, defineAgent } from "../../../core/definitions/define.ts";
import type { Batch, DurableImage, Outgoing } from "../../../core/messages/envelope.ts";
import { byPresentNames, type Grid } from "../../../core/grid/grid.ts";
import { Host } from "../../../core/host/host.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import { mail } from "../../../tests/rigs/hosts.ts";
import { asNew } from "../../new_group.ts";
import { builtIns } from "../../registry.ts";
import { withParts } from "../definitions.ts";
import { slow } from "../../../tests/rigs/slow.ts";

const [a, b, c, d] = [1, 2, 3, 4].map((port) => `127.0.0.1:${port}` as BoxId) as BoxId[];

/** Its second version marks the state that it has upgraded. */
const notesOf = (version: number): AgentDefinition =>
  defineAgent({
    type: "notes",
    version,
    protocol: {
      put: z.object({ text: z.string() }),
      remind: z.object({ at: z.number() }),
      count: z.object({ count: z.int() }),
    },
    strict: false,
    requests: { put: "count" },
    timers: ["remind"],
    record: z.string(),
    durable: () => ({ texts: [] as string[] }),
    apply: ({ texts }, text) => void texts.push(text),
    upgrade: (old) => ({ texts: ["upgraded", ...(old as { texts: string[] }).texts] }),
    on: {
      put({ durable }, { text }, ctx) {
        ctx.append(text);
        ctx.reply({ type: "count", count: durable.texts.length });
      },
      remind: (_state, { at }, ctx) => ctx.setAlarm("remind", at),
    },
    onTimer: { remind: (_state, ctx) => ctx.append("reminded") },
  });

const notes = notesOf(1);

function written(place: object, others = {}) {
  const agents = { notes: { type: "./notes.ts", ...place }, ...others };
  const { grid, draft, problems } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined, JSON.stringify(problems));
  return { grid, draft };
}

function on<T>(box: BoxId, all: ReadonlyMap<BoxId, T>): T {
  const found = all.get(box);
  assert(found !== undefined, box);
  return found;
}

/** The boxes of a change. The test takes the part of their config agents. */
class Boxes {
  code = notes;
  readonly hosts = new Map<BoxId, Host>();
  readonly disks = new Map<BoxId, Map<AgentId, DurableImage>>();
  readonly done = new Set<string>();
  /** What the client `ann` has got. */
  readonly answers: number[] = [];
  readonly stages;
  /** Mail that this refuses is lost. */
  passes = (_mail: Outgoing) => true;
  now = 0;
  readonly #grids = new Map<BoxId, Grid>();
  readonly #mail: Outgoing[] = [];

  constructor(from: object, to: object) {
    const plan = planChange(written(from), written(to), new Map([["./notes.ts", notes]]));
    assertEquals(plan.refusals, []);
    this.stages = plan.stages;
    for (const box of plan.stages[0].grid.boxes) {
      this.disks.set(box, new Map());
      this.#grids.set(box, plan.from);
      this.restart(box);
    }
    this.run(500);
  }

  #optionsOf(box: BoxId) {
    const plain = on(box, this.#grids);
    const definitions = withParts(new Map([...builtIns, ["./notes.ts", this.code]]), plain);
    return { box, grid: asNew(plain, definitions), definitions };
  }

  restart(box: BoxId): void {
    const options = this.#optionsOf(box);
    const isClient = (id: string) => id === "ann" || isConfigAgent(id);
    const host = new Host({ ...options, isClient, seed: BigInt(this.now), checks: true });
    this.hosts.set(box, host);
    this.#take(box, host.boot(this.now, byPresentNames(on(box, this.disks), options.grid, box)));
  }

  snapshot(box: BoxId): void {
    const parts = [...on(box, this.hosts).snapshot() ?? []];
    this.disks.set(box, new Map(parts.map(([id, snapshot]) => [id, { snapshot, records: [] }])));
  }

  enter(stage: number, boxes: Iterable<BoxId> = this.hosts.keys()): void {
    for (const box of boxes) {
      this.#grids.set(box, this.stages[stage].grid);
      const { grid, definitions } = this.#optionsOf(box);
      this.#take(box, on(box, this.hosts).regrid(this.now, grid, definitions).batch);
    }
  }

  /** Enters stages, and waits for the tasks of their agents. */
  finish(...stages: number[]): void {
    for (const stage of stages) {
      this.enter(stage);
      this.until(() => this.isDone(stage));
    }
  }

  isDone(stage: number): boolean {
    return this.stages[stage].tasks.every((task) =>
      task.startsWith("enter") || this.done.has(task)
    );
  }

  send(box: BoxId, message: AnyMessage): void {
    this.#take(box, on(box, this.hosts).step(this.now, [mail("ann", "notes", message)]));
  }

  put(box: BoxId, number: number, text = `note ${number}`): void {
    this.send(box, { type: "put", text, "ovid.request": [number, 0, 0] });
  }

  until(isOver: () => boolean): void {
    for (const end = this.now + 5000; !isOver(); this.run(1)) assert(this.now < end, "stuck");
  }

  run(ms: number): void {
    for (const end = this.now + ms; this.now < end; this.now++) {
      const arriving = Map.groupBy(this.#mail.splice(0), ({ box }) => box);
      for (const [box, host] of this.hosts) {
        const inputs = arriving.get(box)?.map(({ from, to, message }) => mail(from, to, message));
        this.#take(box, host.step(this.now, inputs ?? []));
      }
    }
  }

  /** Of the agent, wherever it runs. */
  get texts(): string[] {
    const states = [...this.hosts.values()].flatMap((host) =>
      host.agents.map((id) => {
        const phase: { status?: string; host?: Host } = Object(host.stateOf(id)).phase;
        if (id === "notes") return host.stateOf(id);
        return phase?.status === "acting" ? phase.host?.stateOf("notes" as AgentId) : undefined;
      })
    ).filter((state) => state !== undefined);
    assertEquals(states.length, 1, "it runs in one place");
    return (states[0] as { durable: { texts: string[] } }).durable.texts;
  }

  #take(box: BoxId, { appends, sends, faults }: Batch): void {
    for (const { error } of faults) throw error;
    const disk = on(box, this.disks);
    for (const { agent, record } of appends) {
      const { snapshot, records = [] } = disk.get(agent) ?? {};
      disk.set(agent, { snapshot, records: [...records, record] });
    }
    for (const each of sends.filter(this.passes)) {
      if (isConfigAgent(each.to)) this.done.add(String(each.message.task));
      else if (each.to === "ann") this.answers.push(Number(each.message.count));
      else this.#mail.push(each);
    }
  }
}

/** It takes several parts, and has characters that JSON escapes or that take two units. */
const long = (number: number) => `${number}"\n😀`.repeat(10_000);

const moves = [
  { from: { box: a }, to: { box: b }, old: a, next: b },
  { from: { box: a }, to: { boxes: [a, b, c] }, old: a, next: a },
  { from: { box: a }, to: { box: a, boxes: [b, c, d], consensus: "paxos" }, old: a, next: b },
  { from: { boxes: [a, b, c] }, to: { box: b }, old: a, next: b },
  { from: { boxes: [a, b, c], consensus: "paxos" }, to: { box: d }, old: a, next: d },
];

for (const { from, to, old, next } of moves) {
  Deno.test(`an agent goes from ${JSON.stringify(from)} to ${JSON.stringify(to)} with state, answers and alarms`, () => {
    const boxes = new Boxes(from, to);
    for (const number of [1, 2, 3]) boxes.put(old, number, long(number));
    boxes.send(old, { type: "remind", at: 4000 });
    boxes.finish(0, 1);
    boxes.put(old, 4);
    boxes.run(20);
    assertEquals(boxes.answers.splice(0), [1, 2, 3, 4], "the old place serves during the copy");
    const closedAt = boxes.now;
    boxes.enter(2);
    // These wait at a proxy, also while that is replaced, or goes.
    for (const number of [5, 2, 6]) boxes.put(next, number);
    const requireAnswers = () => {
      boxes.until(() => boxes.answers.length === 3);
      assertEquals(boxes.answers, [5, 2, 6]);
      assert(boxes.now - closedAt < 30, `a pause of ${boxes.now - closedAt} message delays`);
    };
    // A group serves before it lets the last stage begin. On a single box, the agent starts with that stage.
    if ("boxes" in to) requireAnswers();
    boxes.until(() => boxes.isDone(2));
    boxes.enter(3);
    if (!("boxes" in to)) requireAnswers();
    for (const box of boxes.hosts.keys()) boxes.restart(box);
    boxes.run(4100 - boxes.now);
    assertEquals(boxes.texts, [...[1, 2, 3].map(long), "note 4", "note 5", "note 6", "reminded"]);
  });
}

slow.test("a record that is longer than any message follows the state", () => {
  const boxes = new Boxes({ box: a }, { boxes: [b, c, d] });
  boxes.finish(0, 1);
  boxes.put(a, 1, long(1).repeat(30));
  boxes.finish(2, 3);
  assertEquals(boxes.texts, [long(1).repeat(30)]);
});

Deno.test("the new place does not open while the old one has not closed", () => {
  const boxes = new Boxes({ box: a }, { boxes: [b, c, d] });
  boxes.finish(0, 1);
  boxes.enter(2, [b, c, d]);
  boxes.put(b, 2);
  boxes.run(1000);
  boxes.put(a, 1);
  assertEquals([boxes.isDone(2), boxes.answers], [false, [1]]);
  boxes.enter(2, [a]);
  boxes.until(() => boxes.answers.length === 2);
  assertEquals(boxes.texts, ["note 1", "note 2"]);
});

slow.test("boxes that run the new file too early do not open a group whose data are still to come", () => {
  const boxes = new Boxes({ box: a }, { boxes: [b, c, d] });
  boxes.put(a, 1);
  boxes.finish(0, 1);
  boxes.enter(3, [b, c, d]);
  for (const box of [b, c, d]) boxes.restart(box);
  boxes.put(b, 2);
  boxes.run(3000);
  assertEquals(boxes.answers, [1]);
  boxes.finish(2, 3);
  boxes.until(() => boxes.answers.length === 2);
  assertEquals(boxes.texts, ["note 1", "note 2"]);
});

Deno.test("a box that lags behind cannot make a closed group write, and its mail waits", () => {
  const boxes = new Boxes({ boxes: [a, b, c] }, { box: b });
  boxes.put(a, 1);
  boxes.finish(0, 1);
  boxes.enter(2, [a, c]);
  boxes.run(20);
  // Its proxy finds no executor, and asks one after the other to take over.
  boxes.put(b, 2);
  boxes.run(3000);
  assertEquals(boxes.answers, [1]);
  boxes.finish(2, 3);
  assertEquals([boxes.answers, boxes.texts], [[1, 2], ["note 1", "note 2"]]);
});

slow.test("a single box reads an arrival from its disk at every point, from records and snapshots", () => {
  for (let parts = 1; parts <= 5; parts++) {
    const boxes = new Boxes({ box: a }, { box: b });
    for (const number of [1, 2, 3]) boxes.put(a, number, long(number));
    boxes.enter(1);
    boxes.until(() =>
      (on(b, boxes.disks).values().next().value?.records.length ?? 0) >= Math.min(parts, 3)
    );
    if (parts % 2 === 1) boxes.snapshot(b);
    boxes.restart(b);
    if (parts === 2) boxes.restart(a);
    boxes.finish(1, 2);
    if (parts > 3) boxes.snapshot(b);
    // It has everything, and needs the source no more.
    boxes.passes = ({ box }) => box === b;
    boxes.done.clear();
    boxes.restart(b);
    boxes.finish(2, 3);
    boxes.put(b, 4);
    boxes.restart(b);
    assertEquals(boxes.texts, [...[1, 2, 3].map(long), "note 4"]);
    assertEquals([...on(b, boxes.disks).keys()], ["notes"]);
  }
});

Deno.test("a single box takes one part for each sync, also from a source beside it", () => {
  const boxes = new Boxes({ boxes: [a, b, c] }, { box: a });
  for (const number of [1, 2, 3, 4, 5, 6]) boxes.put(a, number, long(number));
  boxes.finish(0);
  boxes.run(50);
  const parts = () => on(a, boxes.disks).get("notes" as AgentId)?.records.length ?? 0;
  boxes.enter(1);
  boxes.until(() => parts() > 0);
  assertEquals(parts(), 1);
  boxes.finish(1);
  assert(parts() > 3);
});

Deno.test("an agent does not start with a part of its data", () => {
  const boxes = new Boxes({ box: a }, { box: b });
  boxes.finish(0, 1);
  assertThrows(() => boxes.enter(3, [b]), Error, "only a part of its data has arrived");
});

Deno.test("newer code upgrades the state in an arrival, before the records that follow it", () => {
  for (const to of [{ box: b }, { boxes: [b, c, d] }]) {
    const boxes = new Boxes({ box: a }, to);
    boxes.put(a, 1);
    boxes.finish(0, 1);
    boxes.put(a, 2);
    boxes.finish(2, 3);
    boxes.code = notesOf(2);
    for (const box of boxes.hosts.keys()) boxes.restart(box);
    boxes.run(1000);
    assertEquals(boxes.texts, ["upgraded", "note 1", "note 2"]);
  }
});

Deno.test('a group loses the "box" beside its "boxes" once it has shown that it has the data', () => {
  const boxes = new Boxes({ box: a, boxes: [b, c, d] }, { boxes: [b, c, d] });
  boxes.put(b, 1);
  boxes.finish(0, 1, 2);
  boxes.put(b, 2);
  boxes.run(10);
  assertEquals([boxes.answers, on(a, boxes.hosts).agents], [[1, 2], []]);
});

Deno.test("a move that cannot be made is refused, with the way to do it", () => {
  const refusal = (from: object, to: object, more: Partial<AgentDefinition> = {}) => {
    const definitions = new Map([["./notes.ts", { ...notes, ...more }]]);
    const [{ found, advice }] = planChange(written(from), written(to), definitions).refusals;
    return `${found}. ${advice}`;
  };
  const boxes = [a, b, c];
  for (
    const [text, part] of [
      [refusal({ box: a }, { box: b }, { devices: ["file"] }), "its files would stay there. Stop"],
      [refusal({ box: a, sandbox: true }, { box: b, sandbox: true }), "in a sandbox. Stop"],
      [refusal({ boxes }, { boxes, consensus: "paxos" }), 'it has one "box" first'],
      [refusal({ box: a }, { box: d, boxes }), `has no data on ${d}. Leave out "box"`],
      [refusal({ box: d, boxes }, { box: d }), 'Apply a grid without "box"'],
    ]
  ) assert(text.includes(part), text);
});

Deno.test("a move is refused if another agent has the name of one of its parts", () => {
  const others = { "notes/new": { type: "dummy", box: c } };
  const [from, to] = [a, b].map((box) => written({ box }, others));
  const { refusals } = planChange(from, to, new Map([["./notes.ts", notes]]));
  assertEquals(refusals.map(({ found }) => found), [
    "notes would need the name notes/new on its way, which another agent has",
  ]);
});

Deno.test("an agent that stores nothing moves without its old box", () => {
  const echo = defineAgent({ type: "echo", protocol: {}, on: {} });
  const plan = planChange(
    written({ box: a }),
    written({ box: b }),
    new Map([["./notes.ts", echo]]),
  );
  assertEquals(plan.words[1], `move notes from ${a} to ${b}`);
  assert(plan.stages.every(({ tasks }) => tasks.every((task) => task.startsWith("enter"))));
  assertEquals(plan.stages.map(({ grid }) => grid.agents.get("notes" as AgentId)?.box), [
    a,
    undefined,
    b,
  ]);
});

for (const { from, to, old } of [moves[0], moves[2], moves[4]]) {
  Deno.test(`data of format 5 leave ${JSON.stringify(from)} only once ${JSON.stringify(to)} reads it`, () => {
    const boxes = new Boxes(from, to);
    boxes.put(old, 1);
    boxes.until(() => boxes.answers.length === 1);
    boxes.passes = ({ message }) =>
      message.type !== "ovid.pull" || Reflect.set(message, "format", 4);
    boxes.finish(0);
    boxes.enter(1);
    boxes.run(1000);
    assert(!boxes.isDone(1));
    boxes.passes = () => true;
    boxes.until(() => boxes.isDone(1));
    boxes.finish(2, 3);
    assertEquals(boxes.texts, ["note 1"]);
  });
}
