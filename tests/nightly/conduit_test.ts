// The simulation of examples/conduit passes, and its invariant catches a canary for each of its claims.

import { assertEquals, assertMatch } from "@std/assert";
import { simulateExample } from "./simulate_example.ts";

Deno.test("the simulation of Conduit passes", async () => {
  const { code, printed } = await simulateExample("conduit", 5);
  assertEquals(code, 0, printed);
});

const unique = 'unique: ["username", "email"]';

const canaries = [{
  what: "usernames that are not unique",
  change: ["users.ts", unique, 'unique: ["email"]'],
  says: /the username .* is used twice/,
}, {
  what: "emails that are not unique",
  change: ["users.ts", unique, 'unique: ["username"]'],
  says: /the email .* is used twice/,
}, {
  what: "slugs that are not unique",
  change: ["articles.ts", 'unique: ["slug"],', ""],
  says: /the slug .* is used twice/,
}, {
  what: "a favorite that counts each time it is set",
  change: ["users.ts", "favorites.length - durable.favorites.length", "isOn ? 1 : -1"],
  says: /counts -?\d+ favorites, and has/,
}] as const;

for (const { what, change, says } of canaries) {
  Deno.test(`the simulation of Conduit finds ${what}`, async () => {
    const { printed } = await simulateExample("conduit", 100, [change]);
    assertMatch(printed, says);
  });
}
