import { assertEquals } from "@std/assert";
import { boxA, boxB, go, makeHost, puppet, seen } from "../../../tests/rigs/hosts.ts";
import { withSystem } from "../../contract/own_parts.ts";

Deno.test("sendAfterSync() sends to the receiver's box, and never delivers within the step", () => {
  const lines = { a: { type: "puppet" }, b: { type: "puppet" }, c: { type: "puppet", box: boxB } };
  const sender = puppet({
    go: (_state, ctx, to) => ctx.system.sendAfterSync(to, { type: "list", list: [] }),
  });
  const host = makeHost(lines, [{ ...sender, ...withSystem(sender, {}) }]);
  host.boot(0);
  const { sends } = host.step(0, [go("b"), go("c")]);
  assertEquals(sends.map(({ to, box }) => [to, box]), [["b", boxA], ["c", boxB]]);
  assertEquals(seen(host, "b"), []);
});
