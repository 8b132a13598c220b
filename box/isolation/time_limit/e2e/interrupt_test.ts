// A termination that escapes from its call ends this process, and so fails the test.

import { assert } from "@std/assert";
import { runFor } from "../interrupt.ts";

Deno.test("runFor() never terminates its caller, in 10,000 calls that end at their limit", () => {
  const numbers = Float64Array.from({ length: 2000 }, (_, at) => Math.sin(at));
  let ms = 1;
  let interrupted = 0;
  for (let call = 0; call < 10_000; call++) {
    const outcome = runFor(1, () => {
      for (const end = performance.now() + ms; performance.now() < end;);
      // A built-in function notices no termination, which is still pending when it returns.
      return numbers.toSorted();
    });
    // The calls approach the duration at which every second one is interrupted.
    ms *= outcome === undefined ? 0.99 : 1.01;
    if (outcome === undefined) interrupted++;
  }
  assert(interrupted > 1000 && interrupted < 9000, `${interrupted} calls were interrupted`);
});
