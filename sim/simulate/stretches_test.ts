import { assert, assertEquals } from "@std/assert";
import { Stretches } from "./stretches.ts";

Deno.test("timers fire between stretches, and find the console and the time zone as they were", async () => {
  const shared = () => [console.log, Deno.env.get("TZ")];
  const before = shared();
  let seen: unknown;
  using stretches = new Stretches({ isMuted: true });
  await stretches.next();
  assert(console.log !== before[0] && Deno.env.get("TZ") === "UTC");
  setTimeout(() => seen = shared());
  while (seen === undefined) await stretches.next();
  assertEquals(seen, before);
});
