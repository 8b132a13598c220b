import { assert, assertEquals, assertThrows } from "@std/assert";
import { join } from "@std/path";
import { parseBox } from "../core/config/address.ts";
import { parseGrid } from "../core/config/parse.ts";
import { agentId } from "../core/id.ts";
import { claimData, readOwner } from "./data_owner.ts";

Deno.test("claimData() refuses the folder of another box, by its mark or else by its data", () => {
  const [one, two] = ["127.0.0.1:1", "127.0.0.1:2"];
  const agents = { a: { type: "dummy", box: one }, b: { type: "dummy", box: two } };
  const { grid } = parseGrid(JSON.stringify(agents), "g.json");
  assert(grid !== undefined);
  const cases: [mark: string | undefined, stored: string[], isOwn: boolean][] = [
    [undefined, [], true],
    [undefined, ["b", "a"], true],
    [undefined, ["b"], false],
    [two, [], false],
    [two, ["a"], false],
    // An agent has moved to the other box, and left its data.
    [one, ["b"], true],
    // The box has a new address.
    ["127.0.0.9:9", ["a"], true],
    ["127.0.0.9:9", ["b"], false],
  ];
  for (const [mark, stored, isOwn] of cases) {
    const folder = Deno.makeTempDirSync({ prefix: "ovid-test-" });
    if (mark !== undefined) Deno.writeTextFileSync(join(folder, "owner"), `${mark}\n`);
    const claim = () => claimData(folder, grid, parseBox(one), stored.map(agentId));
    if (isOwn) {
      claim();
      assertEquals(readOwner(folder), { value: one, isChecked: true });
    } else assertThrows(claim, Error, `has the data of box ${two}`);
    Deno.removeSync(folder, { recursive: true });
  }
});
