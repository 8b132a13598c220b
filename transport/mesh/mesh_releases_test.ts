// Links to boxes and clients whose release is too old or too new.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { type RawPeer, Rig, textMail, withRig } from "../../tests/rigs/mesh_rig.ts";
import { MemoryNetwork } from "../memory.ts";
import { parseFrame } from "../wire.ts";
import { previousRelease, wireVersion } from "../wire_version.ts";

const withPair = (body: (rig: Rig) => Promise<void>) =>
  withRig(new Rig(["a", "b"], new MemoryNetwork()), body);

const greeting = (box: string, hello: object) =>
  `ping ${box}\nhello ${JSON.stringify({ ...hello, box })}\nmsg 1 2 1 unwanted\n`;

const refusalsTo = ({ lines }: RawPeer) =>
  lines.map((line) => parseFrame(line, "grid"))
    .flatMap((frame) => frame.kind === "hello" ? frame.hello.refused ?? [] : []);

const refusedHellos = {
  [`an Ovid before ${previousRelease}`]: { ovid: wireVersion - 2 },
  "an Ovid that is two or more releases newer": { ovid: wireVersion + 2 },
};

for (const [release, hello] of Object.entries(refusedHellos)) {
  // Of two boxes, the one with the greater name dials.
  for (const [self, other] of [["a", "b"], ["b", "a"]]) {
    const direction = self === "a" ? "dials it" : "it dials";
    Deno.test(`Mesh refuses ${release} that ${direction}, and both boxes hear of that once`, () =>
      withPair(async (rig) => {
        const said = greeting(other, hello);
        const listener = self === "b" ? await rig.listen(other, said) : undefined;
        const own = await rig.start(self);
        let count = 0;
        const nextLink = async () => {
          if (listener === undefined) return rig.dial(self, said);
          await rig.until("it dials", () => listener.raws.length > count);
          return listener.raws[count++];
        };
        const text = `refuses all messages of ${other}, which runs ${release}. ` +
          "Stop the grid, and upgrade it as a whole";

        const first = await nextLink();
        await rig.until("the peer is told", () => refusalsTo(first).length > 0);
        assertEquals(refusalsTo(first), [`${self} ${text}`]);
        first.close();

        const second = await nextLink();
        for (let beats = 0; beats < 30; beats++) {
          await second.say(`ping ${other}\nmsg 1 2 1 unwanted\n`);
          await rig.clock.advance(500);
        }
        assertEquals([second.closed, refusalsTo(second)], [false, []]);
        assert(second.lines.filter((line) => line === `ping ${self}`).length >= 30);
        assertEquals(own.mesh.send(rig.box(other), textMail("lost")), "down");
        assertEquals(own.mesh.links().map(({ up, refusal }) => [up, refusal]), [[false, text]]);

        // The peer falls silent, and starts again with the same release.
        await rig.clock.advance(6000);
        await rig.until("the link is closed", () => second.closed);
        const third = await nextLink();
        await rig.until("the peer is told again", () => refusalsTo(third).length > 0);
        assertEquals([own.log, own.notes], [[`refused ${other}: ${text}`], []]);

        listener?.close();
        third.close();
        await rig.untilLinked([own, await rig.start(other)]);
        assertEquals(own.mesh.links()[0].refusal, undefined);
      }));
  }
}

Deno.test("two meshes that refuse each other keep one link, and each logs that once", () =>
  withPair(async (rig) => {
    const hello = { ovid: wireVersion + 2 };
    const members = [await rig.start("a", { hello }), await rig.start("b", { hello })];
    await rig.until("both have refused", () => members.every(({ log }) => log.length > 0));
    const remotes = () => members.map(({ mesh }) => mesh.links()[0].remote);
    const before = remotes();
    await rig.clock.advance(10_000);
    assertEquals(remotes(), before);
    assertEquals(members.map(({ log, count }) => [log.length, count("refused")]), [[1, 1], [1, 1]]);
  }));

Deno.test("Mesh links to the previous release, and to a program that says no version", async () => {
  for (const hello of [{ ovid: wireVersion - 1 }, {}]) {
    await withPair(async (rig) => {
      const a = await rig.start("a");
      await rig.dial("a", greeting("b", hello));
      await rig.until("its mail arrives", () => a.count("mail b") === 1);
    });
  }
});

Deno.test("Mesh serves the clients of the releases beside its own, and tells others what to upgrade", () =>
  withPair(async (rig) => {
    await rig.start("a");
    const refusalOf = async (ovid: number) => {
      const raw = await rig.dial("a", `hello ${JSON.stringify({ ovid, client: `c${ovid}` })}\n`);
      await rig.until("the box answers", () => raw.lines.length > 0);
      return refusalsTo(raw).join();
    };
    for (const step of [-1, 0, 1]) assertEquals(await refusalOf(wireVersion + step), "");
    assertStringIncludes(await refusalOf(wireVersion - 2), "Upgrade the client");
    assertMatch(await refusalOf(wireVersion + 2), /releases newer\. Stop the grid/);
  }));
