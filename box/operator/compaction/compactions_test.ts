import { assertEquals } from "@std/assert";
import { openSession, type OperatedBox } from "../service.ts";
import { compactionService } from "./compactions.ts";

Deno.test("only a client with the secret and the right to control compacts a box", () => {
  /** The refusal, and whether the client's mail then counts as that of a compaction. */
  const attempt = (proof: object) => {
    const compact = compactionService({ options: () => ({}) } as OperatedBox);
    const caller = { hello: { compact: true }, remote: "127.0.0.1:4000", ...proof };
    const opened = openSession({ compact }, () => {}, caller);
    return typeof opened === "object" ? [undefined, true] : [opened, false];
  };
  const as = (role: string) => ({ identity: { role, name: "ann" } });
  assertEquals(attempt(as("control")), [undefined, true]);
  for (const role of ["read", "write"]) {
    const refusal = `the certificate of client ann allows it to ${role}, not to control`;
    assertEquals(attempt(as(role)), [refusal, false]);
  }
  assertEquals(attempt({ ...as("write"), hello: {} }), [undefined, false]);
  assertEquals(attempt({ trusted: false }), ["it does not know the secret of this grid", false]);
});
