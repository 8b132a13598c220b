// The contract's promises about indexes, lists, and actions on pending work, in the simulator.

import { restoreHold } from "../../core/messages/inspection.ts";
import { assertEquals } from "@std/assert";
import { deployments } from "./deployments.ts";
import { inspectionRows, workOf } from "./inspection.ts";
import { Office } from "./offices.ts";
import { begin, checkServices, untilLine, upsets, wake } from "./services.ts";
import { verySlow } from "../rigs/slow.ts";

for (const [where, home] of Object.entries(deployments)) {
  const test = "consensus" in home || "shard" in home ? verySlow.test : Deno.test;
  // The protocol of a group matters only to the upsets themselves.
  const ways = "consensus" in home
    ? [Object.keys(upsets)]
    : Object.keys(upsets).map((name) => [name]);
  for (const names of ways) {
    test(`contract of inspection, ${where}, simulated: through ${names.join(", ")}`, async () => {
      await using office = await Office.open("simulated", home);
      await checkServices(office, names.map((name) => upsets[name]), inspectionRows);
    });
  }

  Deno.test(`contract of inspection, ${where}, simulated: a restore holds only activities`, async () => {
    await using office = await Office.open("simulated", home);
    for (const key of ["a", "b"]) await begin(office, office.tagged({ type: "work", key }));
    office.restore = "monday";
    await office.crash();
    await office.ask(wake("c", "bell", 1));
    await begin(office, office.tagged({ type: "consult", key: "d", other: "e", about: "defer" }));
    await office.wait(10);
    office.attempts.length = 0;
    office.served.add("a").add("b");
    await office.wait(300);
    await untilLine(office, "c", "bell rang");
    await untilLine(office, "e", "deferred");
    await office.crash();
    await office.wait(300);
    assertEquals(office.attempts, []);
    for (const key of "ab") assertEquals((await workOf(office, key))[0].status, "held");
    await office.ask({ type: "ovid.work", action: "release", work: restoreHold, isAll: true });
    for (const key of "ab") await untilLine(office, key, "ended");
    await office.crash();
    office.served.add("f");
    await begin(office, office.tagged({ type: "work", key: "f" }));
    await untilLine(office, "f", "ended");
  });
}
