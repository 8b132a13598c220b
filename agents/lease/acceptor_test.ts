import { assertEquals } from "@std/assert";
import { agentId } from "../../core/id.ts";
import type { LeaseBallot } from "./protocol.ts";
import {
  answers,
  foreign,
  leaseOf,
  nodeOf,
  noted,
  prepare,
  propose,
  times,
} from "../../tests/rigs/lease_node.ts";

Deno.test("lease_node: an acceptor that has started is silent for one maximum lease", () => {
  const node = nodeOf();
  node.restart();
  node.advance(times.maxLeaseMs - 1);
  assertEquals(answers(node, prepare(foreign(1)), propose(foreign(1))), []);
  node.advance(1);
  assertEquals(answers(node, prepare(foreign(1)), propose(foreign(1))), ["open", true]);
});

Deno.test("lease_node: an acceptor keeps its promise", () => {
  const node = nodeOf();
  assertEquals(answers(node, prepare(foreign(5)), prepare(foreign(4)), propose(foreign(4))), [
    "open",
    "refused",
    false,
  ]);
  assertEquals(answers(node, propose(foreign(5)), prepare(foreign(6))), [true, "open"]);
});

Deno.test("lease_node: an acceptor that refuses says which number is too low", () => {
  const node = nodeOf();
  for (const message of [prepare(foreign(5)), prepare(foreign(4)), propose(foreign(4))]) {
    node.deliver("n2", message);
  }
  const [, prepared, proposed] = node.sent.filter(({ to }) => to === "n2");
  assertEquals(prepared?.message["answer"], { kind: "refused", number: 5 });
  assertEquals(proposed?.message["number"], 5);
});

Deno.test("lease_node: an acceptor holds a lease against all others until it is over or released", () => {
  const other: LeaseBallot = { number: 9, node: agentId("n3"), life: 1 };
  const node = nodeOf();
  assertEquals(answers(node, propose(foreign(1))), [true]);
  // Another life of the same node is another proposer.
  assertEquals(answers(node, prepare(foreign(2, 8)), propose(foreign(2, 8))), ["held", false]);
  node.deliver("n3", propose(other));
  node.deliver("n3", { type: "released", ballot: other });
  node.deliver("n2", { type: "released", ballot: foreign(2, 8) });
  node.deliver("n3", { type: "released", ballot: foreign(1) });
  assertEquals(leaseOf(node).acceptor.accepted?.ballot, foreign(1));
  node.advance(99);
  node.take();
  node.deliver("n3", prepare(other));
  const [answer] = node.take().sent;
  assertEquals(answer?.message["answer"], { kind: "held", leftMs: 1, number: 1 });
  assertEquals(answers(node, propose(foreign(2, 8))), [false]);
  node.advance(1);
  assertEquals(answers(node, propose(foreign(2, 8))), [true]);
  node.deliver("n2", { type: "released", ballot: foreign(2, 8) });
  assertEquals(leaseOf(node).acceptor.accepted, undefined);
});

Deno.test("lease_node: an acceptor takes no part in leases that are too long, or by strangers, or in another's name", () => {
  const node = nodeOf();
  assertEquals(answers(node, prepare(foreign(1), 111), propose(foreign(1), 111)), []);
  assertEquals(answers(node, prepare(foreign(1), times.maxLeaseMs)), ["open"]);
  node.take();
  node.deliver("n3", prepare(foreign(1)));
  node.deliver("asker", prepare({ number: 1, node: agentId("asker"), life: 1 }));
  assertEquals(node.sent, []);
});

Deno.test("lease_node: an acceptor notes a new lease, but not its renewal", () => {
  const node = nodeOf();
  node.deliver("n2", propose(foreign(1)));
  assertEquals(noted(node), ["lease.accepted"]);
  node.deliver("n2", propose(foreign(2)));
  assertEquals(noted(node), []);
});
