import { assertEquals } from "@std/assert";
import { Trial } from "../../../tests/rigs/gobby_trial.ts";
import { describeRefusal } from "./describe_refusal.ts";

Deno.test("describeRefusal() names the latest revision if a later one is asked for", () => {
  const trial = new Trial();
  trial.put("a", "");
  const refusal = trial.get("refused", { kind: "compact", revision: 7 });
  assertEquals(describeRefusal(refusal), "There is no revision 7 yet, the latest is 1");
});
