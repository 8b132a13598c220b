import { assertEquals } from "@std/assert";
import { agentId } from "../../core/id.ts";
import { encodeData } from "../../core/data/data.ts";
import { lengths } from "../../core/data/lengths.ts";
import { replicasMax } from "./protocol.ts";
import {
  countEntry,
  cutLengths,
  entriesToKeep,
  firstPart,
  isEncoding,
  newSupply,
  partOfCheckpoint,
  releaseSupply,
  supplyAfter,
  type TransferSupply,
} from "./supply.ts";
import {
  addPart,
  type Fetched,
  fetchedState,
  isWhole,
  lengthUnknown,
  newFetchRetry,
  partsToAsk,
  takePart,
} from "./transfer.ts";

const [other, reader] = [agentId("r1"), agentId("r2")];
const mebi = 1024 * 1024;

function supplyOf(entries: number, length: number): TransferSupply {
  const supply = newSupply();
  for (let count = 0; count < entries; count++) countEntry(supply, length);
  return supply;
}

Deno.test("entriesToKeep() stops at so many entries, or so many characters", () => {
  assertEquals(entriesToKeep(supplyOf(100, 10), 100, 20), 20);
  assertEquals(entriesToKeep(supplyOf(100, mebi), 100, 20), 8);
  assertEquals(entriesToKeep(supplyOf(100, mebi + 1), 100, 20), 7);
});

Deno.test("entriesToKeep() keeps what a reader needs, until that is longer than the checkpoint", () => {
  for (const [op, kept] of [[84, 16], [83, 8]] as const) {
    const supply = supplyOf(100, mebi);
    supply.readers.set(reader, { op, askedAt: 0 });
    assertEquals(entriesToKeep(supply, 100, 20), kept);
  }
});

Deno.test("releaseSupply() forgets a silent reader, sooner while its checkpoint is being encoded", () => {
  const application = Array.from({ length: 1000 }, (_, index) => index);
  const text = encodeData(application);
  for (const [size, lastMs] of [[100, 1000], [text.length, 10_000]] as const) {
    const supply = newSupply();
    const part = partOfCheckpoint(supply, { op: 5, application, size }, 0, undefined);
    assertEquals(part.text, text.slice(0, size));
    assertEquals(isEncoding(supply), size < text.length);
    supply.readers.set(reader, { op: 5, askedAt: 0 });
    releaseSupply(supply, lastMs);
    assertEquals([supply.offer?.op, supply.readers.size], [5, 1]);
    releaseSupply(supply, lastMs + 1);
    assertEquals([supply.offer, supply.readers.size], [undefined, 0]);
  }
});

Deno.test("partOfCheckpoint() goes on with an older checkpoint while the log does", () => {
  const supply = newSupply();
  const old = { op: 5, application: ["old"], size: 100 };
  const latest = { op: 9, application: ["latest"], size: 100 };
  partOfCheckpoint(supply, old, 3, undefined);
  assertEquals(partOfCheckpoint(supply, latest, 5, undefined).op, 5);
  const part = partOfCheckpoint(supply, latest, 6, { op: 5, offset: 100 });
  assertEquals(part, { op: 9, offset: 0, length: 10, text: '["latest"]' });
});

Deno.test("cutLengths() keeps the lengths of what stays in the log", () => {
  const supply = newSupply();
  for (const length of [1, 2, 3]) countEntry(supply, length);
  assertEquals(supply.uncoveredLength, 6);
  cutLengths(supply, 2);
  assertEquals([supply.lengths, supply.uncoveredLength], [[2, 3], 0]);
});

Deno.test("releaseSupply() keeps a checkpoint that is being encoded until the log behind it is too long", () => {
  const application = Array.from({ length: 1000 }, (_, index) => index);
  for (
    const [length, op, kept] of [[16 * mebi, 5, 5], [16 * mebi + 1, 5, undefined], [
      0,
      6,
      undefined,
    ]]
  ) {
    const supply = newSupply();
    partOfCheckpoint(supply, { op: 5, application, size: 100 }, 0, undefined);
    supply.readers.set(reader, { op: op ?? 0, askedAt: 0 });
    countEntry(supply, length ?? 0);
    releaseSupply(supply, 0);
    assertEquals(supply.offer?.op, kept);
  }
});

Deno.test("entriesToKeep() keeps what several readers need, and nothing between for others", () => {
  const supply = supplyOf(100, mebi);
  for (const [agent, op] of [[other, 97], [reader, 88]] as const) {
    supply.readers.set(agent, { op, askedAt: 0 });
  }
  assertEquals(entriesToKeep(supply, 100, 2), 12);
  supply.readers.delete(reader);
  assertEquals([entriesToKeep(supply, 100, 2), entriesToKeep(supply, 100, 5)], [3, 5]);
  // This one needs too much.
  supply.readers.set(other, { op: 80, askedAt: 0 });
  assertEquals(entriesToKeep(supply, 100, 2), 2);
});

Deno.test("partOfCheckpoint() encodes a few parts at a time, and says so while it is not far enough", () => {
  const supply = newSupply();
  const application = Array.from({ length: 1000 }, (_, index) => index);
  const text = encodeData(application);
  const ask = (offset: number) =>
    partOfCheckpoint(supply, { op: 5, application, size: 100 }, 0, { op: 5, offset });
  assertEquals(ask(500), { op: 5, offset: 500, length: lengthUnknown, text: "" });
  assertEquals(supply.offer?.parts.length, 4);
  assertEquals(ask(500).text, text.slice(500, 600));
  assertEquals(supply.offer?.parts.length, 6);
  for (let count = 0; count < 20; count++) ask(9999);
  const offset = 100 * Math.floor(text.length / 100);
  assertEquals(ask(9999), { op: 5, offset, length: text.length, text: text.slice(offset) });
  assertEquals(supply.offer?.parts.join(""), text);
});

Deno.test("firstPart() takes as many entries as one message carries, and at least one", () => {
  const take = (partLength: number) =>
    firstPart({ lengths, ctx: { attrs: { partLength } } }, ["abc", "def", "ghi"]).length;
  assertEquals([1, 11, 12, 17, 18].map(take), [1, 1, 2, 2, 3]);
  const short = { ...lengths, part: 12 };
  const entries = ["abc", "def", "ghi"];
  assertEquals(
    firstPart({ lengths: short, ctx: { attrs: { partLength: 99 } } }, entries).length,
    2,
  );
});

Deno.test("supplyAfter() remembers who fetches what, as many as a group can have", () => {
  const supply = newSupply();
  const ask = (from: string, now: number) => {
    const ctx = { attrs: { partLength: 100 }, from: agentId(from), now };
    const step = { lengths, state: { supply, durable: { base: 0 } }, ctx, machine: {} };
    supplyAfter(step, { after: 3 }, { op: 5, application: [] }, () => []);
  };
  for (let count = 0; count <= replicasMax; count++) ask(`r${count}`, 0);
  ask("r0", 7);
  assertEquals([supply.readers.size, supply.readers.get(agentId("r0"))], [replicasMax, {
    op: 3,
    askedAt: 7,
  }]);
});

Deno.test("parts of a checkpoint are not joined if their senders may have other texts", () => {
  const [before, after] = ["a", "b"].map((letter) => Array(100).fill(letter));
  const pairs = [[{ journal: {} }, { journal: {} }], [{}, { version: 2 }], [{ version: 2 }, {}]];
  for (const [oldCode, newCode] of pairs) {
    let fetched: Fetched | undefined;
    const retry = newFetchRetry();
    const sender = agentId("r1");
    /** Asks the sender for the next part, and says what became of it. */
    const fetchFrom = (starts: number, machine: object, application: string[]) => {
      retry.asked.clear();
      const part = fetched && { op: 5, offset: partsToAsk(fetched, retry, sender)[0] };
      const state = { supply: newSupply(), durable: { base: 5, incarnation: 0, starts } };
      const ctx = { attrs: { partLength: 100 }, self: sender, from: reader, now: 0 };
      const step = { lengths, state, ctx, machine };
      const sent = supplyAfter(step, { after: 0, part }, { op: 5, application }, () => []);
      const append = ({ part, from }) => void (fetched = addPart(fetched, part, from));
      return takePart({ from: sender, append }, fetched, sent.part, retry, 2);
    };
    assertEquals([1, 1].map((life) => fetchFrom(life, oldCode, before)), ["another", "same"]);
    // The sender has started again with other code, and has another text of the same length.
    assertEquals([2, 2].map((life) => fetchFrom(life, newCode, after)), [undefined, "another"]);
    while (!isWhole(fetched)) assertEquals(fetchFrom(2, newCode, after), "same");
    assertEquals(fetchedState(fetched), after);
  }
});

Deno.test("a checkpoint that covers a part of what was executed counts the rest", () => {
  const supply = newSupply();
  for (const length of [1, 2, 4 * mebi, 5 * mebi, 8, 16]) countEntry(supply, length);
  assertEquals([0, 2].map((later) => entriesToKeep(supply, 6 - later, 9, later)), [3, 1]);
  cutLengths(supply, 1, 2);
  assertEquals([supply.lengths, supply.uncoveredLength], [[5 * mebi, 8, 16], 24]);
});

Deno.test("partOfCheckpoint() offers no text of a state that is not plain data, and does not throw", () => {
  const supply = newSupply();
  const checkpoint = { op: 5, application: [() => 1] as never, size: 100 };
  for (const asked of [undefined, { op: 5, offset: 0 }]) {
    const { text, length } = partOfCheckpoint(supply, checkpoint, 5, asked);
    assertEquals([text, length], ["", Number.MAX_SAFE_INTEGER]);
  }
  assertEquals(isEncoding(supply), false);
});

Deno.test("supplyAfter() gives a learner short parts, which are never joined with long ones", () => {
  const checkpoint = { op: 5, application: ["x".repeat(lengths.part)] };
  const partFor = (isMember: boolean, machine: object) => {
    const step = {
      lengths,
      machine,
      state: { supply: newSupply(), durable: { base: 5, incarnation: 0, starts: 1 } },
      ctx: { self: "r1", from: "r4", now: 0, attrs: { partLength: lengths.part } },
    };
    const { text, source } = supplyAfter(step, { after: 0 }, checkpoint, () => [], isMember).part;
    return { length: text.length, source };
  };
  const [long, short] = [true, false].map((isMember) => partFor(isMember, { journal: {} }));
  assertEquals([long.length, short.length], [lengths.part, 48 * 1024]);
  assertEquals(new Set([long.source, short.source, undefined]).size, 3);
  assertEquals(partFor(false, {}), { length: lengths.part, source: undefined });
});

Deno.test("supplyAfter() gives a learner more of the log when that grows fast", () => {
  const supply = newSupply();
  const step = {
    lengths,
    machine: { journal: {} },
    state: { supply, durable: { base: 0 } },
    ctx: { from: "r4", now: 0, attrs: { partLength: lengths.part } },
  };
  const entries = () => Array(1000).fill("x".repeat(1021));
  const counts = [0, 1024, 40 * 1024, 1 << 20, 0].map((grown) => {
    countEntry(supply, grown);
    return supplyAfter(step, { after: 0 }, { op: 0, application: [] }, entries, false).entries
      .length;
  });
  assertEquals(counts, [48, 48, 120, Math.floor(lengths.part / 1024), 48]);
});
