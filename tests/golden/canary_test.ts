// Checks the golden transcripts themselves: a protocol with one broken rule must change at least one of them.

import { assert, assertEquals } from "@std/assert";
import type { Cast } from "../../sim/stories/cast.ts";
import { kvsCast } from "../../sim/scenarios/kvs/cast.ts";
import { vrCast } from "../../sim/scenarios/vr/cast.ts";
import { retell } from "../../sim/stories/golden.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import { storyOf } from "../../sim/stories/story.ts";
import { vrCanaries } from "../canaries/vr.ts";
import { withAgents } from "../rigs/with_agents.ts";
import { names, read } from "./files.ts";
import { slow } from "../rigs/slow.ts";

/** The first story that changes with `cast`, or cannot be completed. */
function changed(cast: Cast): string | undefined {
  return names().find((name) => {
    const text = read(name);
    if (!text.includes(`\ngrid ${cast.name} `)) return false;
    try {
      return retell(text, { file: name, teller: storyOf([cast]) }) !== text;
    } catch {
      return true;
    }
  });
}

function brokenCast({ definitions, sendBeforeSync = false }: Scenario): Cast {
  const [replica, client] = [...definitions.values()];
  assert(typeof replica === "object" && typeof client === "object");
  return { ...withAgents(vrCast, replica, client), sendBeforeSync };
}

/**
 * What no story tells: short lines, a crash before an epoch is on disk, a primary that reads while another takes over,
 * messages that are several views late, and concurrent calls.
 */
const untold = [
  "an acknowledgement of an earlier view",
  "a vote for an earlier view",
  "the start of an earlier view",
  "a fetched log of an earlier view",
  "a shared entry that is applied twice",
  "a shared entry that is applied in part",
  "a shared entry that is applied backwards",
  "a PREPARE sent before its epoch is on disk",
  "a promise that ends 20 ms early",
  "messages that are longer than a line",
  "a promise that is counted from its arrival",
  "a promise that a restart forgets",
  "a vote in spite of a promise",
  "a lease on a machine whose clocks stop",
];

for (const { name, scenario } of vrCanaries) {
  if (untold.includes(name)) continue;
  slow.test(`golden canary: ${name} changes a story`, () => {
    assert(changed(brokenCast(scenario)) !== undefined);
  });
}

Deno.test("golden canary: a store that answers before its sync changes its story", () => {
  assert(changed({ ...kvsCast, sendBeforeSync: true }) !== undefined);
});

slow.test("golden canary: nothing changes where nothing is broken", () => {
  assertEquals(changed(kvsCast) ?? changed(vrCast), undefined);
});
