import { assertEquals } from "@std/assert";
import { bootPuppets, mail } from "../../../tests/rigs/hosts.ts";

Deno.test("takeFault() tells a client that its message has failed, and does not tell an agent", () => {
  const toldOfFailure = (from: string) => {
    const lines = { a: { type: "puppet" }, b: { type: "puppet", box: "127.0.0.1:5001" } };
    const go = () => {
      throw new Error("spoilt");
    };
    const host = bootPuppets(lines, { go }, { isGuest: (id) => id === "guest" });
    return host.step(0, [mail(from, "a", { type: "go" })]).sends.map(({ to }) => to);
  };
  assertEquals([toldOfFailure("guest"), toldOfFailure("b")], [["guest"], []]);
});
