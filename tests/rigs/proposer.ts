// Proposes a change to real boxes step by step, so that a test can stop between any two steps. It checks nothing that
// `applyGrid` checks.

import { assert } from "@std/assert";
import type { ConfigReport } from "../../agents/config_agent/protocol.ts";
import { changeAfter, planOf } from "../../admin/apply/plan.ts";
import type { LoadedGrid } from "../../admin/load.ts";
import { withGridSecret } from "../../admin/keys/secret.ts";
import { openTransport } from "../../admin/keys/security.ts";
import { versionOf, writtenOf } from "../../admin/versions.ts";
import { ClientLink } from "../../client/link.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { type AgreedChange, configAgentOn, isFinished } from "../../core/grid/change.ts";
import { agentId } from "../../core/id.ts";
import { eventually } from "../eventually.ts";

export class Proposer {
  constructor(readonly from: LoadedGrid, readonly to: LoadedGrid, readonly identity = "client") {}

  /** Sends one message to a box or its config agent. Returns the answer, or the reason why the link has ended. */
  async ask(box: string, message: AnyMessage, hello = { steward: true }) {
    const answer = Promise.withResolvers<AnyMessage | string>();
    const client = agentId(`proposer-${crypto.randomUUID()}`);
    const isForBox = ["ovid.prepareFor", "ovid.summon"].includes(message.type);
    const plain = await openTransport(this.from.grid, this.identity);
    const link = new ClientLink({
      transport: withGridSecret(plain, [this.from.grid, this.to.grid]),
      address: box,
      client,
      hello,
      random: Math.random,
      receive: (envelope) => answer.resolve(envelope.message),
      up: () => {
        link.send({ from: client, to: isForBox ? agentId(box) : configAgentOn(box), message });
        // This one has no answer.
        if (message.type !== "ovid.summon") return;
        link.send({ from: client, to: configAgentOn(box), message: { type: "ovid.inquire" } });
      },
      down: answer.resolve,
    });
    const found = await answer.promise;
    await link.close();
    return found;
  }

  async report(box: string, message: AnyMessage = { type: "ovid.inquire" }) {
    const answer = await this.ask(box, message);
    return typeof answer === "string" ? undefined : answer["report"] as ConfigReport;
  }

  prepare(box: string) {
    const [from, to] = [this.from, this.to].map(versionOf);
    return this.ask(box, { type: "ovid.prepareFor", from, to });
  }

  /** Makes the change, and lets its new boxes stand by. */
  async draft(down: readonly string[] = []): Promise<AgreedChange> {
    const [from, to] = [versionOf(this.from), versionOf(this.to)];
    const definitions = new Map([...this.from.definitions, ...this.to.definitions]);
    const planned = planOf(
      { ...writtenOf(this.from), version: from },
      { ...writtenOf(this.to), version: to },
      definitions,
    );
    assert(planned.shown.refusals.length === 0, planned.shown.refusals[0]?.found);
    const disks: Record<string, string> = {};
    let last: AgreedChange | undefined;
    for (const box of new Set([...from.boxes, ...to.boxes]).difference(new Set(down))) {
      const enrol = () => this.report(box, { type: "ovid.inquire", enrol: true });
      const { disk = "", progress } = await eventually(`${box} answers`, enrol);
      disks[box] = disk;
      if (from.boxes.includes(box)) last = progress?.change;
    }
    const change = changeAfter(planned, last, disks);
    for (const box of to.boxes.filter((each) => !from.boxes.includes(each))) {
      const standBy = () => this.report(box, { type: "ovid.standBy", change });
      await eventually(`${box} stands by`, async () => (await standBy())?.hasEntered);
    }
    return change;
  }

  async propose(change: AgreedChange, box = change.from.boxes[0] ?? ""): Promise<void> {
    await eventually(
      `${box} takes the proposal`,
      () => this.report(box, { type: "ovid.propose", change }),
    );
  }

  async finished({ id }: AgreedChange, boxes: readonly string[]): Promise<void> {
    for (const box of boxes) {
      await eventually(`${box} has finished the change`, async () => {
        const { progress, hasEntered } = await this.report(box) ?? {};
        return hasEntered && progress?.change.id === id && isFinished(progress);
      });
    }
  }

  /** All of the above. */
  async apply(down: readonly string[] = []): Promise<AgreedChange> {
    const change = await this.draft(down);
    const up = (boxes: readonly string[]) => boxes.filter((box) => !down.includes(box));
    await this.propose(change, up(change.from.boxes)[0]);
    await this.finished(change, up([...change.from.boxes, ...change.to.boxes]));
    return change;
  }
}
