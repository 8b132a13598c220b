import { assertEquals } from "@std/assert";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { reconfigurerType } from "../../core/grid/parts.ts";
import { mail, makeHost } from "../../tests/rigs/hosts.ts";
import { reconfigurer } from "./reconfigurer.ts";

const membersOf = (...agents: string[]) => agents.map((agent) => ({ agent, incarnation: 7 }));
const [old, next] = [membersOf("r1", "r2", "r3"), membersOf("r1", "r2", "r4")];

/** The reconfigurer u1 beside the leader r1. The group goes from r1, r2 and r3 to r1, r2 and r4. */
class Coordinator {
  /** What it has asked the group, and told its config agent. */
  readonly acts: unknown[] = [];
  group = { epoch: 0, view: 0, position: 100, members: old };
  #now = 0;
  readonly #host;

  constructor(waitMs = 0) {
    const after = [1, 2, 4].map((number) => ({ usher: `u${number}`, member: `r${number}` }));
    const before = ["u1", "u2", "u3"];
    const attrs = {
      task: "go",
      leg: 5,
      steward: "steward",
      replicas: ["r1"],
      before,
      after,
      waitMs,
    };
    this.#host = makeHost({ u1: { type: reconfigurerType, attrs } }, [reconfigurer], {
      isClient: (id) => id !== "u1",
    });
    this.#host.boot(0);
  }

  /** For so long, these reconfigurers answer each poll, with these fields and these of their replicas. */
  run(ms: number, answers: Record<number, { leg?: number; [field: string]: unknown }>): void {
    for (const end = this.#now + ms; this.#now < end; this.#now += 50) {
      const standing = { ...this.group, incarnation: 7, leads: false, votes: true };
      this.#take("r1", { type: "standing", ...standing, leads: true });
      for (const [number, { leg: phase = 5, ...own }] of Object.entries(answers)) {
        const member = { ...standing, agent: `r${number}`, ...own };
        const { epoch } = this.group;
        this.#take(`u${number}`, { type: "present", leg: phase, epoch, hasWaited: true, member });
      }
    }
  }

  #take(from: string, message: AnyMessage): void {
    for (const { message: sent } of this.#host.step(this.#now, [mail(from, "u1", message)]).sends) {
      const { type, command, client = "", request = 0 } = sent;
      const isOpening = (command as { kind: string } | undefined)?.kind === "open";
      if (isOpening) {
        const outcome = { kind: "opened", session: 1 };
        this.#take("r1", {
          type: "reply",
          client,
          session: 0,
          request,
          epoch: 0,
          view: 0,
          outcome,
        });
      } else if (type === "request" || type === "ovid.done") {
        const act = command ?? type;
        if (JSON.stringify(act) !== JSON.stringify(this.acts.at(-1))) this.acts.push(act);
      }
    }
  }
}

Deno.test("the coordinator reconfigures once the new member has caught up, and does not wait for the one that goes", () => {
  const coordinator = new Coordinator();
  coordinator.run(5000, { 2: {}, 4: { position: 10 } });
  assertEquals(coordinator.acts, []);
  coordinator.run(300, { 2: {}, 4: {} });
  assertEquals(coordinator.acts, [{ kind: "reconfigure", epoch: 0, replicas: next }]);
});

Deno.test("a coordinator whose phase the other boxes have left does nothing", () => {
  const coordinator = new Coordinator();
  coordinator.run(10_000, { 2: { leg: 6 }, 4: {} });
  assertEquals(coordinator.acts, []);
});

Deno.test("the coordinator names a silent member with an incarnation that none has, and mends that later", () => {
  const coordinator = new Coordinator();
  coordinator.run(2900, { 2: {} });
  assertEquals(coordinator.acts, []);
  coordinator.run(300, { 2: {} });
  const members = [...membersOf("r1", "r2"), { agent: "r4", incarnation: 2 ** 32 }];
  assertEquals(coordinator.acts.splice(0), [{ kind: "reconfigure", epoch: 0, replicas: members }]);
  coordinator.group = { ...coordinator.group, epoch: 1, members };
  coordinator.run(300, { 2: {}, 4: {} });
  assertEquals(coordinator.acts, [{ kind: "reconfigure", epoch: 1, replicas: next }]);
});

Deno.test("the coordinator reports its task once a majority of the new members votes in the new epoch", () => {
  const coordinator = new Coordinator();
  coordinator.group = { ...coordinator.group, epoch: 1, members: next };
  coordinator.run(1000, { 2: { epoch: 0 }, 4: { votes: false } });
  assertEquals(coordinator.acts, []);
  coordinator.run(100, { 2: { epoch: 0 }, 4: {} });
  assertEquals(coordinator.acts, ["ovid.done"]);
});

Deno.test("a reconfigurer counts only once it has waited", () => {
  const coordinator = new Coordinator(1000);
  coordinator.group = { ...coordinator.group, epoch: 1, members: next };
  coordinator.run(950, { 2: {}, 4: {} });
  assertEquals(coordinator.acts, []);
  coordinator.run(200, { 2: {}, 4: {} });
  assertEquals(coordinator.acts, ["ovid.done"]);
});

Deno.test("a reconfigurer waits anew once its replica no longer looks as if it had lost its disk", () => {
  const after = [{ usher: "u1", member: "r1" }];
  const attrs = { task: "go", leg: 5, steward: "steward", replicas: ["r1"], before: [], after };
  const host = makeHost({ u1: { type: reconfigurerType, attrs: { ...attrs, waitMs: 1000 } } }, [
    reconfigurer,
  ], {
    isClient: (id) => id !== "u1",
  });
  host.boot(0);
  const hasWaited = (now: number, members: typeof old) => {
    const place = { epoch: 1, view: 0, position: 100 };
    const standing = { ...place, members, incarnation: 8, leads: false, votes: false };
    const { sends } = host.step(now, [
      mail("r1", "u1", { type: "standing", ...standing }),
      mail("u4", "u1", { type: "roll", leg: 5, leader: "r4", successor: "r1", ...place }),
    ]);
    return sends.find(({ message }) => message.type === "present")?.message.hasWaited;
  };
  // The coordinator may be the only one that can take the replica in, so it is not held up meanwhile.
  assertEquals([500, 1000].map((now) => hasWaited(now, old)), [false, true]);
  const others = membersOf("r4", "r5", "r6");
  assertEquals([2000, 2999, 3000].map((now) => hasWaited(now, others)), [false, false, true]);
});

Deno.test("a reconfigurer asks its replicas for their standing from its start on, again and again", () => {
  const attrs = { task: "go", leg: 5, steward: "steward", replicas: ["r1"], waitMs: 0 };
  const lines = { u1: { type: reconfigurerType, attrs: { ...attrs, before: [], after: [] } } };
  const host = makeHost(lines, [reconfigurer], { isClient: (id) => id !== "u1" });
  const batches = [host.boot(0), host.step(0, []), host.step(50, [])];
  const sent = batches.flatMap(({ sends }) => sends.map(({ to, message }) => [to, message.type]));
  assertEquals(sent, [["r1", "review"], ["r1", "review"]]);
});

Deno.test("the coordinator waits for a silent member for exactly three seconds", () => {
  const coordinator = new Coordinator();
  coordinator.run(3000, { 2: {} });
  assertEquals(coordinator.acts, []);
  // The first poll after that opens the session, and the second one reconfigures.
  coordinator.run(100, { 2: {} });
  assertEquals(coordinator.acts.length, 1);
});
