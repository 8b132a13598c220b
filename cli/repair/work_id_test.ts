import { assertEquals } from "@std/assert";
import { readStampedId, stampedIdOf } from "./work_id.ts";

Deno.test("readStampedId() reads each id, with and without a stamp", () => {
  for (const id of ["1q4t2y4-hpj6jtf0ht", "question 7", "alarm expire user:7\nx", "request-1a"]) {
    for (const stamp of [undefined, "0k3j2h1", "0k3j2h1-1lxsscu"]) {
      const text = stampedIdOf({ id, ...stamp && { stamp } });
      assertEquals(readStampedId(text), { work: id, stamp: stamp ?? "" });
    }
  }
});
