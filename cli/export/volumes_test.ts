import { assert, assertEquals, assertThrows } from "@std/assert";
import { parseBox } from "../../core/config/address.ts";
import { fc } from "../../tests/rigs/fast_check.ts";
import { UsageError } from "../shell/command.ts";
import { assignVolumes, formatRecord, parseRecord, type Volumes } from "./volumes.ts";

const boxes = ["10.0.0.10:1", "10.0.0.2:1", "10.0.0.2:2", "10.0.0.3:3", "[::1]:4"].map(parseBox);

Deno.test("assignVolumes() never gives a volume to a second box, however the grid changes", () => {
  const grids = fc.array(fc.subarray(boxes, { minLength: 1 }));
  fc.assert(fc.property(fc.constantFrom("compose", "kubernetes"), grids, (system, grids) => {
    let before: Volumes = new Map();
    for (const grid of grids) {
      const volumes = assignVolumes(system, grid, before);
      for (const [name, box] of before) assertEquals(volumes.get(name), box);
      assertEquals(
        [...volumes.values()].sort(),
        [...new Set([...before.values(), ...grid])].sort(),
      );
      const record = { ...parseRecord("", "g.volumes"), [system]: { volumes, data: [] } };
      const saved = `\ufeff${formatRecord(record).replaceAll("\n", "\r\n")}`;
      before = parseRecord(saved, "g.volumes")[system].volumes;
      assertEquals(before, volumes);
    }
  }));
});

Deno.test("parseRecord() reads a line whole, or names it", () => {
  const words = ["compose", "kubernetes", "0", "01", "box-1", "10.0.0.1:1", "10.0.0.1", "é", "-1"];
  const line = fc.array(fc.constantFrom(...words), { minLength: 1, maxLength: 4 });
  fc.assert(fc.property(line, (line) => {
    const text = line.join(" ");
    const read = () => parseRecord(`# a comment\n${text}`, "g.volumes");
    if (/^(compose box-1|kubernetes 0) 10.0.0.1:1$/.test(text)) {
      assert(formatRecord(read()).endsWith(`\n${text}\n`));
    } else assertThrows(read, UsageError, "g.volumes:2");
  }));
  for (const second of ["0 10.0.0.2:1", "1 10.0.0.1:1"]) {
    const text = `kubernetes 0 10.0.0.1:1\nkubernetes ${second}`;
    assertThrows(() => parseRecord(text, "g"), UsageError, "each volume and each box once");
  }
});
