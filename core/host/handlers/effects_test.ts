import { assertEquals } from "@std/assert";
import { bootPuppets, boxA, boxB, go, seen } from "../../../tests/rigs/hosts.ts";
import { internalsOf } from "./context.ts";

Deno.test("sendAfterSync() sends to the receiver's box, and never delivers within the step", () => {
  const lines = { a: { type: "puppet" }, b: { type: "puppet" }, c: { type: "puppet", box: boxB } };
  const host = bootPuppets(lines, {
    go: (_state, ctx, to) => internalsOf(ctx).sendAfterSync(to, { type: "list", list: [] }),
  });
  const { sends } = host.step(0, [go("b"), go("c")]);
  assertEquals(sends.map(({ to, box }) => [to, box]), [["b", boxA], ["c", boxB]]);
  assertEquals(seen(host, "b"), []);
});
