// The simulator must catch mistakes that were made on purpose. canaries.json has a seed that catches each, so that none
// needs a search. A change to a protocol or to the faults can make a seed miss; the others are tried then, which is slow.
// `deno test -A tests/sim/canaries_test.ts -- --update` records the seeds anew.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { catchCanary } from "../canaries/canary.ts";
import { canariesByProtocol } from "../canaries/registry.ts";

/** One of the seeds from 1 to this one must find each mistake. */
const seedMax = 200;

const file = new URL("./canaries.json", import.meta.url);
const recorded: Record<string, number> = JSON.parse(Deno.readTextFileSync(file));
const found: Record<string, number> = {};
const names: string[] = [];

for (const [protocol, canaries] of canariesByProtocol) {
  for (const canary of canaries) {
    const name = `${protocol}: ${canary.name}`;
    names.push(name);
    Deno.test(`${protocol} canary: ${canary.name} is found out within ${seedMax} seeds`, () => {
      const all = Array.from({ length: seedMax }, (_, index) => index + 1);
      for (const seed of new Set([recorded[name] ?? 1, ...all])) {
        const caught = catchCanary(canary, BigInt(seed));
        if (caught === undefined) continue;
        found[name] = seed;
        if (canary.verdict === "determinism") assertMatch(caught.failure ?? "", /agent "store"/i);
        return;
      }
      assert(false, `${name} went unnoticed in the seeds from 1 to ${seedMax}`);
    });
  }
}

Deno.test("canaries.json has a seed that catches each canary, and no others", () => {
  const seeds = Object.fromEntries(names.map((name) => [name, found[name] ?? recorded[name]]));
  if (Deno.args.includes("--update")) {
    return Deno.writeTextFileSync(file, `${JSON.stringify(seeds, null, 2)}\n`);
  }
  const how = "deno test -A tests/sim/canaries_test.ts -- --update";
  assertEquals(recorded, seeds, `The recorded seeds are stale; run ${how}`);
});
