import { assertEquals } from "@std/assert";
import { rig } from "../../sim/rig/rig.ts";
import { leaseNode } from "./node.ts";

const nodes = ["n1", "n2", "n3"];
const times = { leaseMs: 100, maxLeaseMs: 100, roundMs: 20, retryMs: 10 };
const request = {
  type: "prepareRequest",
  ballot: { number: 1, node: "n2", life: 7 },
  leaseMs: 100,
};

function start(attrs = {}) {
  const node = rig(leaseNode, {
    id: "n1",
    attrs: { nodes, ...times, bootstrap: true, wants: false, ...attrs },
    peers: nodes,
  });
  const life = node.take().sent[0]?.message.life;
  /** What it sends in answer to a message, except for its calls. */
  const answers = (from, message) => {
    node.deliver(from, message);
    return node.take().sent.map(({ message }) => message.type).filter((type) =>
      type !== "rollCall"
    );
  };
  return { node, life, answers };
}

Deno.test("roll call: a new node votes as soon as all others are new, on a request that came before", () => {
  const { life, answers } = start();
  assertEquals(answers("n2", { type: "present", life }), []);
  assertEquals(answers("n2", request), []);
  assertEquals(answers("n3", { type: "present", life }), ["prepareResponse"]);
});

Deno.test("roll call: a majority is not enough, and answers to an earlier life do not count", () => {
  const { node, life, answers } = start();
  answers("n2", { type: "present", life });
  answers("n2", { type: "present", life });
  answers("n3", { type: "present", life: Number(life) + 1 });
  node.advance(99);
  assertEquals(answers("n2", request), []);
  node.advance(1);
  node.take();
  assertEquals(answers("n2", request), ["prepareResponse"]);
});

Deno.test("roll call: only a new node that has never asked for the lease answers", () => {
  const call = { type: "rollCall", life: 7 };
  assertEquals(start({ bootstrap: false }).answers("n2", call), []);
  const { node, life, answers } = start();
  for (const other of ["n2", "n3"]) answers(other, { type: "present", life });
  assertEquals(answers("n2", call), ["present"]);
  node.line("acquire");
  node.line("release");
  node.take();
  assertEquals(answers("n2", call), []);
});

Deno.test("roll call: a node calls back one that it misses, before it answers", () => {
  const { node, life, answers } = start();
  const sentFor = (from: string) => {
    node.deliver(from, { type: "rollCall", life: 7 });
    return node.take().sent.map(({ message }) => message.type);
  };
  answers("n2", { type: "present", life });
  assertEquals(sentFor("n2"), ["present"]);
  assertEquals(sentFor("n3"), ["rollCall", "present"]);
});

Deno.test("roll call: a request in another node's name is not answered afterwards either", () => {
  const { life, answers } = start();
  answers("n2", { type: "present", life });
  assertEquals(answers("n3", request), []);
  assertEquals(answers("n3", { type: "present", life }), []);
});
