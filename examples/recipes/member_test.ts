import { assertEquals } from "@std/assert";
import { defineInvariant, simulate } from "ovid/sim";
import member from "./member.ts";
import name from "./name.ts";

const unique = defineInvariant({
  doc: "Each name has one owner, which is the one member that uses it.",
  atEnd(view) {
    const used = [...view.entities(member)].flatMap(([key, { name }]) =>
      name ? `${name} ${key}` : []
    );
    const owned = [...view.entities(name)].map(([key, { owner }]) => `${key} ${owner}`);
    assertEquals(used.sort(), owned.sort());
  },
});

Deno.test("no two members share a name, and no name stays claimed without use", async () => {
  const boxes = ["127.0.0.1:5001", "127.0.0.1:5002", "127.0.0.1:5003"];
  await simulate({
    agents: {
      members: { type: member, boxes, shard: { by: "member", into: 2 } },
      names: { type: name, boxes, shard: { by: "name", into: 2 } },
    },
    simulation: { invariants: [unique] },
  }, { runs: 2 });
});
