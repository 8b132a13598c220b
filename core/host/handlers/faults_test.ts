import { assertEquals } from "@std/assert";
import { bootPuppets, go, mail, revive } from "../../../tests/rigs/hosts.ts";
import { classifyFault, faultsMax } from "./faults.ts";

Deno.test("takeFault() tells a client that its message has failed, and does not tell an agent", () => {
  const toldOfFailure = (from: string) => {
    const lines = { a: { type: "puppet" }, b: { type: "puppet", box: "127.0.0.1:5001" } };
    const go = () => {
      throw new Error("spoilt");
    };
    const host = bootPuppets(lines, { go }, { isClient: (id) => id === "guest" });
    return host.step(0, [mail(from, "a", { type: "go" })]).sends.map(({ to }) => to);
  };
  assertEquals([toldOfFailure("guest"), toldOfFailure("b")], [["guest"], []]);
});

Deno.test("restartFromDisk() stops an agent until it is rebuilt, however often that happens", () => {
  const lines = { a: { type: "puppet" }, b: { type: "puppet", box: "127.0.0.1:5001" } };
  let runs = 0;
  const host = bootPuppets(lines, { go: () => void runs++ });
  for (let count = 0; count <= faultsMax; count++) {
    const { faults } = host.restart(0, "a", new Error("its store is salvaged"));
    assertEquals(faults.map(({ then }) => then), ["rebuild"]);
    host.step(0, [go()]);
    assertEquals(runs, count);
    revive(host, 0, "a", undefined);
    host.step(0, [go()]);
    assertEquals(runs, count + 1);
  }
});

Deno.test("classifyFault() stops an agent only for its own faults, and tells a sender that waits", () => {
  const last = { recentFaults: faultsMax - 1 };
  const entity = { isRolledBack: true, isOfEntity: true };
  const table = [
    [{ recentFaults: faultsMax - 2 }, "agent", "agent", false],
    [last, "agent", "never", false],
    [{ ...last, ...entity }, "agent", "entity", false],
    [{ isRolledBack: true }, "agent", "never", false],
    [{ ...last, sender: "client" }, "sender", "agent", true],
    [{ ...entity, sender: "client" }, "sender", "entity", true],
    [{ sender: "client", isFatal: true }, "sender", "never", true],
    [{ sender: "agent" }, "sender", "agent", false],
    [{ sender: "agent", awaited: "question" }, "sender", "agent", true],
    [{ awaited: "question" }, "agent", "agent", false],
    [{ awaited: "request" }, "sender", "agent", true],
    [{ awaited: "request", isPostponed: true }, "sender", "agent", false],
    [{ sender: "client", interruption: "deferred" }, "sender", "agent", false],
    [{ ...last, sender: "agent", isOfStart: true }, "agent", "never", false],
    [{ sender: "agent", isOfStart: true, awaited: "request" }, "agent", "agent", true],
    [{ ...entity, sender: "agent", isOfStart: true }, "sender", "entity", false],
    [{ isRolledBack: true, sender: "agent", isOfStart: true }, "sender", "entity", false],
    [{ interruption: "final" }, "agent", "agent", false],
    [{ interruption: "final", isOfEntity: true }, "sender", "agent", false],
  ];
  for (const [facts, blame, restart, reply] of table) {
    const verdict = classifyFault({ sender: "self", recentFaults: 0, ...facts });
    assertEquals(verdict, { blame, restart, reply }, JSON.stringify(facts));
  }
});
