// A deploy that fails for one entity neither frees its unique value nor hides it, on any replica.

import { assertEquals, assertMatch } from "@std/assert";
import { boxes } from "../rigs/changing_code.ts";
import { bugs, userOf, Users } from "../rigs/fragile_users.ts";

function shown(grid, query) {
  const { items, lost = [] } = grid.call({ type: "ovid.entities", ...query });
  return [...items, ...lost].map(({ key }) => key).sort();
}

for (const [name, bug] of Object.entries(bugs)) {
  for (const snapshots of ["often", "never"]) {
    Deno.test(`a unique value outlasts a failing ${name} and failovers, with snapshots ${snapshots}`, () => {
      const unique = ["email"];
      const grid = new Users({ boxes }, userOf({ unique }), snapshots);
      // With snapshots, this box falls behind the log, and gets a copy of the store.
      grid.world.crash(boxes[2]);
      assertEquals(grid.save("a", "ann", "no address"), "ok");
      for (let at = 0; at < 12; at++) grid.save(`k${at}`, `user${at}`);
      const broken = userOf({ unique, ...bug });
      for (const box of boxes.toReversed()) grid.start(box, broken, 2000);
      for (const box of boxes) {
        grid.stop(box);
        grid.world.runFor(1000);
        assertEquals(grid.leader().unindexed, 1);
        // A leader that has lost its memory, or has got a copy, does not know the value.
        const outcomes = [grid.save("e", "ann"), grid.save(box, box), grid.count("ann")];
        assertMatch(outcomes.join(), /^(taken,ok,1|unknown,unknown,unknown)$/);
        assertEquals(shown(grid, { where: { email: "ann@example.com" } }), ["a"]);
        assertEquals(shown(grid, { failing: true }), ["a"]);
        grid.start(box, broken);
      }
      assertEquals(grid.noted("replicas.differ"), []);
    });
  }

  Deno.test(`a list shows the entities of all shards whose ${name} fails`, () => {
    const grid = new Users({ boxes, shard: { by: "key", into: 2 } }, userOf({}));
    for (const key of "abcdef") grid.save(key, "ann", "no address");
    for (const box of boxes) grid.start(box, userOf(bug));
    assertEquals(shown(grid, { where: { email: "ann@example.com" } }), [..."abcdef"]);
    const { code, why } = grid.call({ type: "ovid.count", by: "email" });
    assertEquals(code, "unknown");
    assertMatch(why, /cannot index some entities.*\(entities: "[a-f]"/);
  });

  const shard = { by: "key", into: 2 };
  for (const place of [{ box: boxes[0] }, { boxes }, { boxes, shard }]) {
    for (const snapshots of ["often", "never"]) {
      const where = `${Object.keys(place).at(-1)} and snapshots ${snapshots}`;
      Deno.test(`after a graceful stop, a failing ${name} leaves only what it may change unknown, with ${where}`, () => {
        const unique = place.shard ? undefined : ["email"];
        const grid = new Users(place, userOf({ unique }), snapshots);
        const own = place.boxes ?? [place.box];
        // The second round changes an entity of a store that a snapshot names.
        for (const [email, more] of [["al", {}], ["ann", bug]]) {
          assertEquals(grid.save("a", email, "no address"), "ok");
          for (const box of own) {
            grid.stop(box);
            grid.start(box, userOf({ unique, ...more }));
          }
        }
        assertEquals(shown(grid, { failing: true }), ["a"]);
        if (name === "upgrade") {
          // An upgrade may change any field, so the former value decides nothing.
          assertEquals([grid.count("al"), grid.count("ann")], ["unknown", "unknown"]);
          if (unique) assertEquals(grid.save("e", "ann"), "unknown");
          return;
        }
        assertEquals([grid.count("al"), grid.count("ann"), grid.save("b", "al")], [0, 1, "ok"]);
        if (unique) assertEquals(grid.save("e", "ann"), "taken");
      });
    }
  }
}
