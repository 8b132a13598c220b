import { assert, assertEquals } from "@std/assert";
import { answerField } from "../../core/contract/tags.ts";
import { lineBytesMax, shortLineBytesMax } from "../../core/data/lengths.ts";
import { Rig, typedMail, withRig } from "../../tests/rigs/mesh_rig.ts";
import { MemoryNetwork } from "../memory.ts";
import { fragmentLength, fragmentsOf, Reassembly } from "./fragments.ts";
import { LongReads, longReadsMax, stalledMs } from "./long_reads.ts";

const hello = { flowControl: true, fragments: true, lineBytes: lineBytesMax };
const long = "x".repeat(shortLineBytesMax + 200_000);
const withPair = (body: (rig: Rig) => Promise<void>) =>
  withRig(new Rig(["a", "b"], new MemoryNetwork()), body);
const linesOf = (blocks: string[]) => blocks.join("").split("\n").slice(0, -1);

Deno.test("fragments keep a span beside its mail, and an unfinished line is discarded", () => {
  const line = "y".repeat(3 * fragmentLength);
  const blocks = [...fragmentsOf(long).slice(0, 2), ...fragmentsOf(`trace 1\n${line}`)];
  const lines = linesOf(blocks.toSpliced(-1, 0, "urgent\n"));
  assertEquals(new Reassembly().push(lines), ["urgent", "trace 1", line]);
});

Deno.test("Mesh sends no long line to a peer that has not said that it reads them", () =>
  withPair(async (rig) => {
    const [a, b] = [await rig.start("a", { hello }), await rig.start("b")];
    await rig.untilLinked([a, b]);
    assertEquals(a.mesh.send(b.box, typedMail(long)), "refused");
    a.mesh.send(b.box, typedMail(long.slice(0, 1_000_000)));
    await rig.until("the shorter mail arrives", () => b.count("mail") === 1);
    assertEquals(b.count("down"), 0);
  }));

Deno.test("Mesh reads no long line before a hello", () =>
  withPair(async (rig) => {
    await rig.listen("a", long);
    const b = await rig.start("b", { hello });
    const reason = `a line is longer than ${shortLineBytesMax} bytes`;
    await rig.until("the link is closed", () => JSON.stringify(b.notes).includes(reason));
  }));

Deno.test("Mesh closes a link whose fragments exceed the longest line", () =>
  withPair(async (rig) => {
    const a = await rig.start("a", { hello, limits: { lineBytesMax: 200 } });
    const raw = await rig.dial("a", `hello ${JSON.stringify({ ...hello, box: "b" })}\n`);
    await rig.until("b is up", () => a.count("up b") === 1);
    await raw.say(`+${"x".repeat(150)}\n`.repeat(2));
    await rig.until("b is down", () => a.count("down b: a line is longer than 200 bytes") === 1);
  }));

Deno.test("Mesh queues a large answer once, but every copy of other mail", () =>
  withPair(async (rig) => {
    const [a, b] = await rig.startAll({ hello });
    const plain = typedMail(long);
    const answer = { ...plain, message: { type: "found", value: long, [answerField]: 1 } };
    for (const round of [1, 2]) {
      for (const mail of [answer, answer, plain, plain]) a.mesh.send(b.box, mail);
      await rig.until("the plain mail arrives", () => b.count("mail a put") === 2 * round);
      assertEquals(b.count("mail a found"), round);
    }
  }));

Deno.test("Mesh warns its clients once a large value begins to arrive", () =>
  withPair(async (rig) => {
    await rig.start("a", { hello });
    const other = await rig.dial("a", 'hello {"client":"bob","lineBytes":2000000}\nping bob\n');
    await rig.until("the box has answered", () => other.lines.length === 2);
    await rig.dial("a", `hello {"client":"ann"}\n${long}`);
    await rig.until("bob is warned", () => other.lines.includes("bulk on"));
  }));

Deno.test("Mesh pings a client whose own pings wait behind a long line", () =>
  withPair(async (rig) => {
    const a = await rig.start("a", { hello });
    const raw = await rig.dial("a", 'hello {"client":"ann"}\nping ann\n');
    await rig.until("the box has answered", () => raw.lines.length === 2);
    await raw.say(`mail ann 1 {"type":"put","value":"${long}`);
    await rig.clock.advance(3000);
    assert(raw.lines.length > 4);
    await raw.say('"}\n');
    await rig.until("the mail arrives", () => a.count("from client ann") === 1);
  }));

Deno.test("LongReads admits readers in order, and closes one that has stalled", () => {
  const reads = new LongReads();
  const readers = Array.from({ length: longReadsMax + 2 }, () => ({
    silentMs: 0,
    close() {
      reads.leave(this);
    },
  }));
  const [next, last] = readers.slice(longReadsMax);
  assertEquals(readers.filter((each) => !reads.enter(each)), [next, last]);
  readers[3].silentMs = stalledMs;
  assertEquals([reads.enter(last), reads.enter(last), reads.enter(next)], [false, false, true]);
});
