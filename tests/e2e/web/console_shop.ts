// A ticket shop with two shards, and its console. An activity fails while a file says so.

import { AgentClient } from "ovid/client";
import { RealBoxes } from "../shared/real_boxes.ts";
import { addressOf } from "./console_page.ts";

/** `fees` are charged before the ticket. Each order waits for `deliver` in the end. */
export const checkoutOf = (fees: string[] = []): string =>
  `import { defineWorkflow } from "ovid"; import { z } from "zod";
const call = { input: z.string(), output: z.null(), retryMs: 3600000, retryMsMax: 3600000 };
export default defineWorkflow({
  type: "checkout",
  input: z.string(),
  output: z.null(),
  signals: { deliver: z.object({}) },
  activities: { seat: call, charge: call, issue: call, refund: call, unseat: call },
  *run(flow, order) {
    if (order === "bug") throw new TypeError("a bug");
    if (order === "nap") return yield* flow.sleep(86400000), null;
    yield* flow.run("seat", order);
    const items = ${JSON.stringify(fees.length === 0 ? [""] : [...fees, " ticket"])};
    for (const item of items) yield* flow.run("charge", order + item);
    try {
      yield* flow.run("issue", order);
      yield* flow.signal("deliver");
    } catch (error) {
      flow.expect(error);
      yield* flow.run("refund", order);
      yield* flow.run("unseat", order);
      throw error;
    }
    return null;
  },
});`;

const activitiesIn = (folder: string): string =>
  `import { NonRetryableError } from "ovid"; import { appendFileSync, readFileSync } from "node:fs";
const folder = ${JSON.stringify(folder)};
const activity = (name) => (order) => {
  const fault = JSON.parse(readFileSync(folder + "/faults.json", "utf8"))[name];
  if (fault === "down") throw new Error("the provider is down");
  if (fault === "refuses") throw new NonRetryableError("sold out");
  appendFileSync(folder + "/effects.log", name + " " + order + "\\n");
  return fault === "misreports" ? 7 : null;
};
export default Object.fromEntries(["seat", "charge", "issue", "refund", "unseat"].map((name) => [name, activity(name)]));`;

export class Shop extends RealBoxes {
  readonly #client = this.adopt(
    new AgentClient({ agent: "checkout", boxes: this.addresses, deadlineMs: 120_000 }),
  );

  constructor(boxes = 1) {
    super({ boxes });
    const shard = { by: "key", into: 2 };
    const checkout = { type: "./flow.js", activities: "./calls.js", boxes: this.addresses, shard };
    this.writeFile("grid.json", { checkout });
    this.writeFile("flow.js", checkoutOf());
    this.writeFile("calls.js", activitiesIn(this.workspace.path));
    this.writeFile("effects.log", "");
    this.setFaults({});
  }

  /** Starts the box and the console, and returns the address of the console. */
  async open(): Promise<string> {
    this.startBoxes("--new");
    await this.up();
    return await addressOf(this.run("watch", this.grid, "--control"));
  }

  setFaults(faults: Record<string, "down" | "refuses" | "misreports">): void {
    // An activity may read the file at any moment.
    Deno.renameSync(this.writeFile("faults.new", faults), this.workspace.file("faults.json"));
  }

  async start(...orders: string[]): Promise<void> {
    for (const key of orders) await this.#client.ask({ type: "start", key, input: key });
  }

  async deliver(key: string): Promise<void> {
    await this.#client.ask({ type: "deliver", key });
  }

  /** What the providers have done, such as `charge o1`, in order. */
  effects(pattern: RegExp): string[] {
    const lines = Deno.readTextFileSync(this.workspace.file("effects.log")).split("\n");
    return lines.filter((line) => pattern.test(line));
  }
}
