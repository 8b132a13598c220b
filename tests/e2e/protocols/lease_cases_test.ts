// A lease of three nodes on real processes, and each night of five and seven: without faults, with the owner killed and
// started again, and the same while mail is lost. The simulator has the same (lease_cases.ts), and checks in true time
// that there is only one owner. These tests check how often the lease was acquired, and who can keep it.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { searchSize } from "../../rigs/search_size.ts";
import { type CaseAgent, CaseBoxes, sideBySide } from "./case_support.ts";
import { wasStarved } from "../shared/support.ts";
import { freeBoxes } from "../shared/real_boxes.ts";

// Long enough that an owner loses it on a busy machine only after a second of silence, which boxes notice.
const times = { leaseMs: 1500, maxLeaseMs: 1500, renewMs: 400, roundMs: 300, retryMs: 50 };

/** How many renewals show that the lease is stable. */
const renewals = 5;

function leaseGrid(count: number): Record<string, CaseAgent> {
  const nodes = Array.from({ length: count }, (_, index) => `n${index + 1}`);
  const boxes = freeBoxes(count);
  return Object.fromEntries(
    nodes.map((id, index) => [
      id,
      { type: "lease_node", box: boxes[index] ?? "", attrs: { nodes, ...times } },
    ]),
  );
}

/** Running nodes, each in its own box. */
class Nodes implements AsyncDisposable {
  readonly boxes: CaseBoxes;
  readonly #flags: readonly string[];
  /** How often the killed nodes had acquired the lease. */
  #acquiredBefore = 0;
  #starved = false;

  constructor(count: number, loss = 0) {
    this.boxes = new CaseBoxes(leaseGrid(count));
    this.#flags = ["--debug", "--loss", `${loss}`];
    for (const box of this.boxes.addresses) this.start(box);
  }

  get running(): string[] {
    return [...this.boxes.running.keys()];
  }

  /** How often the lease has been acquired so far. */
  get acquired(): number {
    return this.running.reduce((sum, box) => sum + this.#acquiredBy(box), this.#acquiredBefore);
  }

  get lost(): number {
    return this.running.reduce((sum, box) => sum + this.boxes.count(box, " mail.lost "), 0);
  }

  start(box: string): void {
    this.boxes.start(box, ...this.#flags);
  }

  async kill(box: string): Promise<void> {
    this.#acquiredBefore += this.#acquiredBy(box);
    this.#noteStarved();
    await this.boxes.kill(box);
  }

  /** Waits until a node owns the lease, and returns its box. */
  owner(): Promise<string> {
    return this.boxes.until("an owner", () => this.running.find((box) => this.#owns(box)));
  }

  /** Waits until an owner has renewed the lease `renewals` times from now on, and returns its box. */
  async kept(): Promise<string> {
    const before = new Map(this.running.map((box) => [box, this.#renewedBy(box)]));
    return await this.boxes.until(
      `${renewals} renewals`,
      () => this.running.find((box) => this.#renewedBy(box) >= (before.get(box) ?? 0) + renewals),
    );
  }

  /** Requires that the lease was acquired this often, and that all nodes name this owner. */
  async require(owner: string, acquired: number, { evenIfStarved = false } = {}): Promise<void> {
    await this.boxes.until(`all to know ${owner}`, async () => {
      for (const box of this.running) await this.boxes.type(box, "OWNER");
      const id = this.boxes.idAt(owner);
      return this.running.every((box) => this.#saysLast(box) === id);
    });
    this.#noteStarved();
    if (evenIfStarved || !this.#starved) {
      assertEquals(this.acquired, acquired, "how often the lease was got");
    }
  }

  #noteStarved(): void {
    this.#starved ||= wasStarved(...this.boxes.running.values());
  }

  #saysLast(box: string): string | undefined {
    return this.boxes.running.get(box)?.stdout.trimEnd().split("\n").at(-1);
  }

  #acquiredBy(box: string): number {
    return this.boxes.count(box, " lease.acquired ");
  }

  #renewedBy(box: string): number {
    return this.boxes.count(box, " lease.renewed ");
  }

  #owns(box: string): boolean {
    const ended = this.boxes.count(box, " lease.expired ") +
      this.boxes.count(box, " lease.released ");
    return this.#acquiredBy(box) > ended;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.boxes[Symbol.asyncDispose]();
  }
}

async function normal(count: number): Promise<void> {
  await using nodes = new Nodes(count);
  const owner = await nodes.owner();
  await nodes.kept();
  await nodes.require(owner, 1);
}

/** Kills the owner, waits for the next one, and starts the killed one again. Returns the boxes of both. */
async function killAndStart(nodes: Nodes): Promise<{ first: string; second: string }> {
  const first = await nodes.owner();
  await nodes.kill(first);
  const second = await nodes.owner();
  nodes.start(first);
  const isUp = () => nodes.boxes.count(first, "up, seed") > 0;
  await nodes.boxes.until("the killed one to be back", isUp);
  return { first, second };
}

/** In the end so many are killed that the lease cannot be kept without the vote of the restarted node. */
async function restart(count: number): Promise<void> {
  await using nodes = new Nodes(count);
  const { first, second } = await killAndStart(nodes);
  // By then it has waited for a whole lease, and no majority has needed it so far.
  await nodes.kept();
  const others = nodes.running.filter((box) => box !== first && box !== second);
  for (const box of others.slice(0, (count - 1) / 2)) await nodes.kill(box);
  await nodes.kept();
  await nodes.require(second, 2);
}

/** With so much mail lost an owner may fail to renew in time, and any node may be next. */
async function drop(count: number): Promise<void> {
  await using nodes = new Nodes(count, 0.2);
  const { first } = await killAndStart(nodes);
  const votes = () => nodes.boxes.count(first, " lease.accepted ") > 0;
  await nodes.boxes.until("the killed one to vote again", votes);
  await nodes.kept();
  assert(nodes.acquired >= 2, "another one than the killed one has got the lease");
  assert(nodes.lost > 0, "some mail was lost");
}

/** Runs a case for each number of nodes, in parallel. */
function each(name: string, play: (count: number) => Promise<void>) {
  return (t: Deno.TestContext) => {
    const cases = searchSize([3], [3, 5, 7]).map((count) =>
      [`${count}-${name}`, () => play(count)] as const
    );
    return sideBySide(t, Object.fromEntries(cases));
  };
}

Deno.test("lease: one gets it and keeps it", each("normal", normal));

Deno.test({
  name: "lease: the owner is killed, another one follows, and the first votes again",
  fn: each("restart", restart),
});

Deno.test({
  name: "lease: the same while a fifth of all mail is lost",
  fn: each("drop", drop),
});

Deno.test({
  name: "lease-3-normal notices a lease that was got once too often",
  async fn() {
    await using nodes = new Nodes(3);
    const owner = await nodes.owner();
    await nodes.boxes.type(owner, "RELEASE");
    const next = await nodes.boxes.until("another one", () => nodes.acquired > 1 && nodes.owner());
    await assertRejects(
      () => nodes.require(next, 1, { evenIfStarved: true }),
      Error,
      "how often the lease was got",
    );
  },
});
