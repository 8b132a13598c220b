// Subscriptions that can be resumed, on real boxes: through clients and through a gateway.

import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { EventSource } from "eventsource";
import { AgentClient } from "ovid/client";
import { pick, randomInteger, seededRandom } from "../../../core/random.ts";
import { pause } from "../../../transport/pause.ts";
import { eventually } from "../../eventually.ts";
import { applyChange } from "../../rigs/fed_rows.ts";
import { RealBoxes } from "../shared/real_boxes.ts";
import { freePorts } from "../shared/support.ts";

const notes = `
import { defineAgent } from "ovid";
import { z } from "zod";
const key = z.string();
export default defineAgent({
  type: "notes",
  keyedBy: "key",
  protocol: {
    change: z.object({ key, changes: z.array(z.tuple([z.int(), z.string().nullable()])) }),
    speak: z.object({ key }),
    token: z.object({ text: z.string() }),
  },
  requests: { change: null, speak: null },
  fromClients: ["change", "speak", "rows.notes", "rows.plain"],
  durable: z.object({}),
  rows: {
    notes: { schema: z.object({ text: z.string(), at: z.date().optional() }), feed: true },
    plain: { schema: z.object({}) },
  },
  activities: { talk: { input: z.null(), output: z.null(), timeoutMs: 120_000 } },
  on: {
    change(_, { changes }, { rows: { notes } }) {
      for (const [id, text] of changes) {
        if (text === null) notes.delete(id);
        else if (id === 0) notes.add({ text, ...text === "dated" && { at: new Date(7) } });
        else notes.put(id, { text });
      }
    },
    speak: (_, __, ctx) => void ctx.run("talk", null),
  },
  onResult: { talk() {} },
});`;

/** Emits five tokens, and five more once the file "go" exists. */
const activities = `
import { existsSync } from "node:fs";
export default {
  async talk(_, { emit }) {
    for (let at = 0; at < 10; at++) {
      while (at === 5 && !existsSync(new URL("go", import.meta.url))) await new Promise((on) => setTimeout(on, 10));
      await emit({ type: "token", text: String(at) });
    }
    return null;
  },
};`;

async function site(boxes: number) {
  const grid = new RealBoxes({ boxes });
  const [port] = freePorts(1);
  const place = boxes === 1 ? { box: grid.addresses[0] } : { boxes: grid.addresses };
  const attrs = { port, expose: ["notes"], list: ["notes"] };
  grid.writeFile("notes.ts", notes);
  grid.writeFile("activities.ts", activities);
  grid.writeFile("grid.json", {
    agents: {
      notes: { type: "./notes.ts", activities: "./activities.ts", ...place },
      web: { type: "gateway", box: grid.addresses[0], attrs },
    },
  });
  grid.startBoxes("--new");
  await grid.whole();
  const options = { agent: "notes", boxes: grid.addresses, deadlineMs: 120_000 };
  const connect = () => grid.adopt(new AgentClient(options));
  return { grid, connect, url: `http://127.0.0.1:${port}/notes` };
}

const take = async (events, count: number) => {
  const taken = [];
  while (taken.length < count) taken.push((await events.next()).value);
  return taken;
};

Deno.test("a client goes on from a page, a slow loop misses nothing, and mistakes are named", async () => {
  const { grid, connect } = await site(1);
  await using _ = grid;
  const client = connect();
  const add = (text, count = 1) =>
    client.ask({ type: "change", key: "a", changes: Array(count).fill([0, text]) });
  await add("first");
  const { cursor } = await client.list({ rows: "notes", key: "a" });
  await add("dated");
  using events = client.subscribe({ rows: "notes", key: "a", after: cursor, bufferMax: 10 });
  const [{ id, row }] = await take(events, 1);
  assertEquals([id, row], [2, { text: "dated", at: new Date(7) }]);
  for (let round = 0; round < 3; round++) await add("more", 900);
  const ids = (await take(events, 2700)).map(({ id }) => id);
  assertEquals(ids, Array.from({ length: 2700 }, (_, at) => at + 3));

  await assertRejects(
    () => client.subscribe({ rows: "plain", key: "a" }).started(),
    Error,
    "no feed",
  );
  await assertRejects(() => client.subscribe({ rows: "x", key: "a" }).next(), Error, "fromClients");
  assertThrows(() => client.subscribe({ rows: "notes" }), TypeError, "key undefined");
  assertThrows(() => client.subscribe({ key: "a", after: cursor }), TypeError, "can be resumed");
});

Deno.test("a reader that begins or comes back in the middle of an attempt loses no token", async () => {
  const { grid, connect, url } = await site(1);
  await using _ = grid;
  const client = connect();
  const textOf = (events) => events.map(({ event }) => event.text).join("");
  using early = client.subscribe({ emitted: true, key: "a" });
  await early.started();
  await client.ask({ type: "speak", key: "a" });
  const first = await take(early, 5);
  using late = client.subscribe({ emitted: true, key: "a" });
  assertEquals([textOf(first), textOf(await take(late, 5))], ["01234", "01234"]);
  grid.writeFile("go", "");
  assertEquals(textOf(await take(late, 5)), "56789");
  const source = new EventSource(`${url}/events/emitted?key=a&after=${first[2].cursor}`);
  const heard = [];
  source.onmessage = ({ data }) => heard.push(JSON.parse(data));
  await eventually("the rest", () => heard.length >= 7).finally(() => source.close());
  assertEquals(textOf(heard), "3456789");
});

Deno.test("200 readers end with the stored rows, through reconnects, kill -9 and a restore", async () => {
  const { grid, connect, url } = await site(3);
  await using _ = grid;
  const random = seededRandom(1n);
  const keys = ["a", "b", "c", "d"];
  const [writer, ...clients] = Array.from({ length: 5 }, connect);
  async function load(client, key) {
    const copy = new Map();
    let cursor, after;
    do {
      const page = await client.list({ rows: "notes", key, limit: 1000, after });
      for (const { id, row } of page.rows) copy.set(id, row);
      cursor ??= page.cursor;
      after = page.next;
    } while (after !== undefined);
    return { copy, cursor };
  }
  /** The events of a gateway's stream, as those of a client. It ends with its connection. */
  async function* streamOf(key, after, signal) {
    const headers = { "last-event-id": after };
    const { body } = await fetch(`${url}/rows/notes/events?key=${key}`, { headers, signal });
    let rest = "";
    for await (const text of body.pipeThrough(new TextDecoderStream(), { signal })) {
      const frames = (rest + text).split("\n\n");
      rest = frames.pop();
      for (
        const [, cursor, data] of frames.map((each) => /^id: (.*)\ndata: (.*)$/.exec(each) ?? [])
      ) {
        if (data !== undefined) yield { ...JSON.parse(data), cursor };
      }
    }
  }
  let isOver = false;
  let gaps = 0;
  const readers = await Promise.all(Array.from({ length: 200 }, async (_, at) => {
    const client = clients[at % clients.length];
    const key = keys[(at >> 2) % keys.length];
    return { client, key, isHttp: at >= 100, ...await load(client, key), stop: undefined };
  }));
  const loops = readers.map(async (reader) => {
    const { client, key, isHttp } = reader;
    while (!isOver) {
      const { signal } = reader.stop = new AbortController();
      const after = reader.cursor;
      try {
        const events = isHttp
          ? streamOf(key, after, signal)
          : client.subscribe({ rows: "notes", key, after, signal });
        for await (const event of events) {
          if (event.type !== "ovid.missed") applyChange(reader.copy, event);
          else {
            gaps++;
            reader.copy = (await load(client, key)).copy;
          }
          reader.cursor = event.cursor;
        }
      } catch (error) {
        // The gateway's box is killed too.
        if (!isHttp) throw error;
        // A browser waits before it reconnects.
        if (!signal.aborted) await pause(500, signal);
      }
    }
  });
  async function write(count: number) {
    for (let done = 0; done < count; done += 20) {
      const changes = Array.from({ length: 20 }, () => {
        const kind = random();
        return [
          kind < 0.5 ? 0 : randomInteger(random, 1, 2000),
          kind < 0.85 ? `${random()}` : null,
        ];
      });
      await writer.ask({ type: "change", key: pick(random, keys), changes });
      pick(random, readers).stop.abort();
    }
  }
  const requireEqual = async (when: string) => {
    for (const key of keys) {
      const { copy } = await load(writer, key);
      const isEqual = (reader) =>
        reader.copy.size === copy.size &&
        copy.entries().every(([id, { text }]) => reader.copy.get(id)?.text === text);
      const own = readers.filter((each) => each.key === key);
      await eventually(`equal copies of ${key} ${when}`, () => own.every(isEqual), 120_000);
    }
  };
  try {
    for (const box of grid.addresses) {
      await Promise.all([write(4000), grid.kill(box).then(() => grid.startBox(box))]);
      await grid.whole();
    }
    await grid.fine("backup", "grid.json", "saved");
    await write(4000);
    await requireEqual("before the restore");
    assertEquals(gaps, 0);
    await grid.stopAll("SIGKILL");
    Deno.removeSync(grid.workspace.file(".ovid"), { recursive: true });
    await grid.fine("restore", "grid.json", "saved");
    grid.startBoxes();
    await write(4000);
    await requireEqual("at the end");
    assert(gaps >= readers.length, `${gaps} readers were told of the restore`);
  } finally {
    isOver = true;
    for (const { stop } of readers) stop.abort();
    await Promise.all(loops);
  }
});
