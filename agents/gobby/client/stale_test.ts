import { assert, assertEquals } from "@std/assert";
import type { Json } from "../../../core/data/data.ts";
import type { Rig } from "../../../sim/rig/rig.ts";
import { asksMax } from "./state.ts";
import {
  ask,
  client,
  done,
  get,
  nameOf,
  nothing,
  reply,
  seated,
  sent,
  servers,
} from "../../../tests/gobby/client_rig.ts";

/** The servers that old reads were sent to since the last look. */
function staleReads(agent: Rig): { to: string; number: Json | undefined }[] {
  return sent(agent, "staleRead").map(({ to, message }) => ({ to, number: message["number"] }));
}

function answer(agent: Rig, from: string, number: Json | undefined, ageMs: number | null): void {
  const result = ageMs === null ? null : nothing;
  agent.deliver(from, { type: "staleReply", client: nameOf(agent), number, result, ageMs });
}

const outcomes = (agent: Rig) => sent(agent, "answer").map(({ message }) => message["outcome"]);

Deno.test("gobby_client does not queue an old read, and adds the time of the answer to its age", () => {
  const agent = client({ clockDriftPpm: 100_000 });
  ask(agent, 1, get);
  ask(agent, 2, get, { maxAgeMs: 1000 });
  const [read, ...more] = staleReads(agent);
  assertEquals(more, []);
  agent.advance(9);
  answer(agent, read?.to ?? "", read?.number, 40);
  assertEquals(outcomes(agent), [{ kind: "done", result: nothing, ageMs: 50 }]);
});

Deno.test("gobby_client asks each server in turn for a recent enough state, then the master", () => {
  const agent = client();
  seated(agent);
  ask(agent, 1, get, { maxAgeMs: 100 });
  const [first] = staleReads(agent);
  // One server does not answer, one has a state that is too old, one cannot tell.
  agent.advance(150);
  const [second] = staleReads(agent);
  answer(agent, first?.to ?? "", first?.number, null);
  assertEquals(staleReads(agent), [], "the second server may still answer");
  answer(agent, second?.to ?? "", second?.number, 101);
  const [third] = staleReads(agent);
  assertEquals([first?.to, second?.to, third?.to].sort(), servers);
  answer(agent, third?.to ?? "", third?.number, null);
  seated(agent);
  const [request] = sent(agent, "request");
  agent.advance(5);
  reply(agent, Number(request?.message["request"]), done(nothing));
  assertEquals(outcomes(agent), [{ kind: "done", result: nothing, ageMs: 5 }]);
});

Deno.test("gobby_client repeats an old read until a server answers", () => {
  const agent = client();
  ask(agent, 1, get, { maxAgeMs: 10_000 });
  const asked = staleReads(agent);
  for (const [least, most] of [[100, 150], [100, 150], [100, 150], [200, 300]] as const) {
    agent.advance(least - 1);
    assertEquals(staleReads(agent), []);
    const ms = agent.nextTimerMs ?? Infinity;
    assert(ms <= most - least + 1, `${ms}`);
    agent.advance(ms);
    asked.push(...staleReads(agent));
  }
  assertEquals(asked.map(({ to }) => to).slice(0, 2), asked.map(({ to }) => to).slice(3));
  answer(agent, asked.at(-1)?.to ?? "", asked.at(-1)?.number, 1);
  assertEquals(Object(outcomes(agent)[0]).kind, "done");
});

Deno.test("gobby_client counts a late answer from when the read was asked first", () => {
  const agent = client();
  ask(agent, 1, get, { maxAgeMs: 160 });
  const [first] = staleReads(agent);
  agent.advance(150);
  answer(agent, first?.to ?? "", first?.number, 10);
  assertEquals(outcomes(agent), [{ kind: "done", result: nothing, ageMs: 160 }]);
});

Deno.test("gobby_client counts from then as well if it has asked the same server again meanwhile", () => {
  const agent = client();
  ask(agent, 1, get, { maxAgeMs: 10_000 });
  const [askedAt, [first]] = [agent.now, staleReads(agent)];
  do agent.advance(1); while (staleReads(agent)[0]?.to !== first?.to);
  answer(agent, first?.to ?? "", first?.number, 10);
  const ageMs = 10 + agent.now - askedAt;
  assertEquals(outcomes(agent), [{ kind: "done", result: nothing, ageMs }]);
});

Deno.test("gobby_client fails an old read that gets no answer in time, or is not a read", () => {
  const agent = client();
  ask(agent, 1, get, { maxAgeMs: 1000, deadlineMs: 80 });
  ask(agent, 2, { kind: "delete", key: "a" }, { maxAgeMs: 1000 });
  agent.advance(80);
  const failures = outcomes(agent).map((outcome) => Object(outcome).certain);
  assertEquals(failures, [true, true]);
});

Deno.test("gobby_client limits the number of old reads under way", () => {
  const agent = client();
  for (let id = 0; id < asksMax; id++) ask(agent, id, get, { maxAgeMs: 1 });
  assertEquals(outcomes(agent), []);
  ask(agent, asksMax, get, { maxAgeMs: 1 });
  assertEquals(outcomes(agent), [
    { kind: "failed", certain: true, why: `${asksMax} reads are under way` },
  ]);
});

Deno.test("gobby_client spreads its old reads over all servers", () => {
  const agent = client();
  for (let id = 0; id < 30; id++) ask(agent, id, get, { maxAgeMs: 1 });
  assertEquals([...new Set(staleReads(agent).map(({ to }) => to))].sort(), servers);
});

Deno.test("gobby_client answers an old read once, and then has nothing left to do", () => {
  const agent = client();
  const long = { ...get, key: "k".repeat(200_000) };
  for (const [operation, deadlineMs] of [[get, 1000], [get, 80], [long, 1000]] as const) {
    ask(agent, 1, operation, { maxAgeMs: 1000, deadlineMs });
    const [read] = staleReads(agent);
    if (deadlineMs === 80 || operation === long) agent.advance(150);
    else answer(agent, read?.to ?? "", read?.number, 1);
    assertEquals(outcomes(agent).length, 1);
    answer(agent, read?.to ?? "", read?.number, 1);
    assertEquals(outcomes(agent), []);
    assertEquals(agent.nextTimerMs, undefined);
  }
  // This one is answered by the master in the end.
  ask(agent, 2, get, { maxAgeMs: 1000 });
  for (let server = 0; server < 3; server++) {
    const [read] = staleReads(agent);
    answer(agent, read?.to ?? "", read?.number, null);
  }
  seated(agent);
  reply(agent, 1, done(nothing));
  assertEquals(outcomes(agent), [{ kind: "done", result: nothing, ageMs: 0 }]);
  assertEquals(agent.nextTimerMs, undefined);
});

Deno.test("gobby_client counts the time that its machine was suspended into the age of an answer", () => {
  const agent = client();
  seated(agent);
  ask(agent, 1, get, { maxAgeMs: 1000 });
  const [read] = staleReads(agent);
  agent.suspend(2000);
  answer(agent, read?.to ?? "", read?.number, 0);
  // It passes on no answer that is too old, but asks another server.
  const [second, ...others] = sent(agent, "staleRead", "answer");
  assertEquals([second?.message.type, others], ["staleRead", []]);
  agent.suspend(500);
  answer(agent, second?.to ?? "", second?.message["number"], 100);
  assertEquals(outcomes(agent), [{ kind: "done", result: nothing, ageMs: 600 }]);
});
