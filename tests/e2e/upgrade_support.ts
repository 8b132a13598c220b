// The test of an upgrade of Ovid itself, from a release in the history of this repository.

import { rollUpgrade } from "../soak/rolling/rolling.ts";
import { hasCommit, sourcesOf } from "./older.ts";

export function testUpgradeFrom(release: string): void {
  Deno.test({
    name: `Ovid is upgraded from ${release}, box by box: no answer is lost`,
    ignore: !hasCommit(release),
    async fn() {
      await rollUpgrade({ clients: 4, consensus: "vr", older: await sourcesOf(release) });
    },
  });
}
