import { assert, assertEquals, assertThrows } from "@std/assert";
import { join } from "@std/path";
import { lineOf } from "../../../box/store/row_lines.ts";
import { randomInteger, seededRandom } from "../../../core/random.ts";
import { keysIn, type RowChange } from "../../../core/store.ts";
import { Spool } from "./spool.ts";

const limits = { blockBytes: 100, cachedBytes: 300, otherBytes: 100_000 };

function newSpool(own = limits) {
  const stack = new DisposableStack();
  const folder = Deno.makeTempDirSync();
  stack.defer(() => Deno.removeSync(folder, { recursive: true }));
  const path = join(folder, "spool");
  const spool = stack.use(new Spool(path, own));
  const append = (rows: RowChange[], isScan: boolean) =>
    spool.append(new TextEncoder().encode(rows.map(lineOf).join("")), isScan);
  return Object.assign(stack, { spool, path, append });
}

Deno.test("a spool has the entities of a store that has changed during its scan", () => {
  for (let seed = 0n; seed < 30n; seed++) {
    const random = seededRandom(seed);
    const draw = (most: number) => randomInteger(random, 0, most);
    const drawKey = () =>
      ["", "k", "ü", "\ufeff"][draw(3)] + "0".repeat(draw(1)) + (draw(40) || "");
    const drawValue = () => `"${"é".repeat(draw(4) === 0 ? draw(200) : draw(9))}"`;
    const store = new Map(Array.from({ length: draw(150) }, () => [drawKey(), drawValue()]));
    using own = newSpool();
    const { spool, append } = own;
    const log: RowChange[] = [];
    for (let last: string | undefined, isEnded = false; !isEnded;) {
      const keys = [...store.keys()].sort().filter((key) => last === undefined || key > last)
        .slice(0, 1 + draw(20));
      append(keys.map((key) => ["entity", key, store.get(key) ?? null]), true);
      [last, isEnded] = [keys.at(-1), keys.length === 0];
      for (let count = draw(4); count > 0; count--) {
        const [key, value] = [drawKey(), draw(2) === 0 ? null : drawValue()];
        if (value === null) store.delete(key);
        else store.set(key, value);
        log.push(["entity", key, value]);
      }
      if (isEnded || draw(2) === 0) append(log.splice(0), false);
    }
    assert(spool.isReadable());
    const view = spool.view();
    assertEquals([...keysIn(view, "entity")], [...store.keys()].sort(), `seed ${seed}`);
    for (const key of [...store.keys(), ...Array.from({ length: 50 }, drawKey)]) {
      assertEquals(view.get("entity", key), store.get(key), `seed ${seed}`);
    }
  }
});

Deno.test("a spool is not readable with a loss, with damage, or with too many changes", () => {
  for (
    const [row, isReadable] of [
      [["session", "peers a", "1"], true],
      [["answer", "a", "!lost"], true],
      [["session", "peers a", "!lost 12"], false],
      [["meta", "state", '{"damage":"a row"}'], false],
      [["entity", "a", "1".repeat(91)], false],
      [["entity", "a", "1".repeat(90)], true],
    ] as [RowChange, boolean][]
  ) {
    using own = newSpool({ ...limits, otherBytes: 100 });
    const scanned: RowChange = ["entity", "b", "2".repeat(500)];
    own.append([scanned], true);
    own.append([row], false);
    assertEquals(own.spool.isReadable(), isReadable, row.join());
    const lines = Array.from(own.spool.lines(), (bytes) => new TextDecoder().decode(bytes));
    assertEquals(lines, [scanned, row].map(lineOf));
  }
});

Deno.test("a spool notices that its file is damaged or cut short", () => {
  for (const text of ["entity\ta\t2\n", "entity\ta"]) {
    using own = newSpool();
    own.append([["entity", "a", "1"]], true);
    Deno.writeTextFileSync(own.path, text);
    assertThrows(() => own.spool.view().get("entity", "a"), Error, "is damaged at byte 0");
  }
});
