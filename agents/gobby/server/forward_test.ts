// A client that reaches one server only, which is not the master.

import { assertEquals } from "@std/assert";
import type { Json } from "../../../core/data/data.ts";
import { defineAgent } from "../../../core/definitions/define.ts";
import { type PlainAgent, plainGrid } from "../../../sim/world/plain_grid.ts";
import { World } from "../../../sim/world/world.ts";
import { z } from "zod";
import { builtIns } from "../../registry.ts";
import { agentIdAttr } from "../../ids.ts";
import { gobbyClientProtocol } from "../protocol.ts";

const names = ["1", "2", "3"];

/** Sends its client what is typed, and prints the answers. */
const user = defineAgent({
  type: "user",
  version: 1,
  doc: "Speaks to a gobby_client.",
  attrs: z.strictObject({ client: agentIdAttr }),
  protocol: gobbyClientProtocol,
  devices: ["terminal"],
  init: () => ({}),
  on: {
    answer: (_state, { id, outcome }, ctx) => print(ctx, { id, kind: outcome.kind }),
    events: (_state, { id, events }, ctx) => print(ctx, { id, events: events.length }),
    session: (_state, { state }, ctx) => print(ctx, { session: state }),
  },
  onDevice: {
    terminal(_state, event, ctx) {
      if (event.type !== "line") return;
      const { ask, watch } = JSON.parse(event.text);
      const { client } = ctx.attrs;
      if (ask !== undefined) ctx.sendTo(client, { type: "ask", ...ask });
      else ctx.sendTo(client, { type: "watch", ...watch });
    },
  },
});

function print(
  ctx: { output(device: "terminal", output: { type: "print"; text: string }): void },
  said: Json,
): void {
  ctx.output("terminal", { type: "print", text: JSON.stringify(said) });
}

function placeOf(engine: string): World {
  const servers = names.map((name) => `s${name}`);
  const replicas = names.map((name) => `r${name}`);
  const agents: Record<string, PlainAgent> = {};
  for (const name of names) {
    const box = `b${name}`;
    const [group, replica] = [`g${name}`, `r${name}`];
    agents[`s${name}`] = { type: "gobby_server", box, attrs: { servers, group, replica } };
    agents[group] = { type: "vr_client", box, attrs: { replicas } };
    const attrs = { replicas, machine: "gobby_service", bootstrap: true };
    agents[replica] = { type: engine, box, attrs };
  }
  agents["c"] = { type: "gobby_client", box: "bc", attrs: { servers } };
  agents["u"] = { type: "user", box: "bc", attrs: { client: "c" } };
  return new World({
    grid: plainGrid(agents),
    definitions: [...builtIns.values(), user],
    seed: 5n,
  });
}

for (const engine of ["vr_replica", "paxos_member"]) {
  Deno.test(`gobby_server serves a client that cannot reach the master, on ${engine}`, () => {
    const world = placeOf(engine);
    let master = "";
    world.observe((event) => {
      if (event.kind === "note" && event.note.event === "gobby.serves") master = event.box;
    });
    world.start();
    world.runUntil(() => master !== "", { withinMs: 20_000, what: "a master" });
    // One server is left to the client, and it is not the master.
    const [left] = names.map((name) => `b${name}`).filter((box) => box !== master);
    for (const name of names) if (`b${name}` !== left) world.cut("bc", `b${name}`);
    const say = (said: Json) => world.line("u", JSON.stringify(said));
    const heard = () => world.printed("u").map((text) => JSON.parse(text));
    const awaitWord = (wanted: Json) => {
      const text = JSON.stringify(wanted);
      const isHeard = () => heard().some((said) => JSON.stringify(said) === text);
      world.runUntil(isHeard, { withinMs: 3000, what: text });
    };
    say({ watch: { id: 1, target: { kind: "key", key: "k" } } });
    say({ ask: { id: 2, operation: { kind: "getSession" }, session: true } });
    awaitWord({ id: 2, kind: "done" });
    say({ ask: { id: 3, operation: { kind: "put", key: "k", value: "v" } } });
    awaitWord({ id: 3, kind: "done" });
    awaitWord({ id: 1, events: 1 });
    // Its session is kept alive in the same way.
    world.runFor(60_000);
    assertEquals(heard().filter(({ session }) => session === "lost"), []);
    // The master crashes. The client finds the next one, too.
    world.crash(master);
    say({ ask: { id: 4, operation: { kind: "put", key: "k", value: "w" } } });
    world.runUntil(() => heard().some(({ id }) => id === 4), { withinMs: 20_000, what: "4" });
    const events = () => heard().filter(({ id, events }) => id === 1 && events === 1).length;
    world.runUntil(() => events() === 2, { withinMs: 3000, what: "the second event" });
  });
}
