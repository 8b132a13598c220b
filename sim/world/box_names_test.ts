import { assertEquals } from "@std/assert";
import { randomInteger, seededRandom } from "../../core/random.ts";
import { boxNamerOf, resolveBox } from "./box_names.ts";
import { plainGrid } from "./plain_grid.ts";

Deno.test("resolveBox() leads back from the name that a report shows, in any grid", () => {
  const random = seededRandom(167n);
  const boxes = ["127.0.0.1:1", "127.0.0.1:2", "[::1]:3", "a", "client1"];
  const names = ["a", "b", "c", "d", "e", "a+b", "b,c", "client1", "127.0.0.1:2", "g/1", "g/2"];
  for (let round = 0; round < 300; round++) {
    const homes = names.filter(() => random() < 0.6)
      .map((name) => [name, boxes[randomInteger(random, 0, boxes.length - 1)]]);
    const grid = plainGrid(Object.fromEntries(homes.map(([id, box]) => [id, { type: "t", box }])));
    const shown = grid.boxes.map(boxNamerOf(grid));
    assertEquals(shown.map((name) => resolveBox(grid, name)), grid.boxes);
    assertEquals(shown.filter((name) => /[,~]/.test(name)), []);
    for (const [id, box] of homes) {
      if (![...shown, ...grid.boxes].includes(id)) assertEquals(resolveBox(grid, id), box);
    }
  }
});
