import { assertEquals } from "@std/assert";
import { settle } from "../../../tests/rigs/clock.ts";
import { JournalHold } from "./hold.ts";

Deno.test("a hold begins once its sample is synced, and ends with its last holder", async () => {
  const steps: string[] = [];
  const synced = Promise.withResolvers<void>();
  const hold = new JournalHold({
    journal: { commit: () => (steps.push("commit"), synced.promise) },
    async freeze(act) {
      steps.push("freeze");
      await act([]);
      steps.push("resume");
    },
  }, () => steps.push("sample"));
  const stepsOf = (act: () => unknown) => (act(), settle().then(() => steps.splice(0)));
  const [first, second] = [{}, {}];
  assertEquals(await stepsOf(() => hold.acquire(first)), ["sample", "commit"]);
  assertEquals(await stepsOf(synced.resolve), ["freeze"]);
  assertEquals(await stepsOf(() => hold.acquire(second)), []);
  assertEquals(await stepsOf(() => hold.release(first)), []);
  assertEquals(await stepsOf(() => hold.release(second)), ["resume"]);
  assertEquals(await stepsOf(() => hold.acquire(first)), ["sample", "commit", "freeze"]);
});
