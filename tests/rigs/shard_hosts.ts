// Agents with `keyedBy` as bare hosts, one for each shard. The test is the network, the proxies and the handover
// between them.

import type { ActivityEvent, ActivityStart } from "../../core/contract/activity.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { finish } from "../../core/data/capture.ts";
import { decodeData, encodeData } from "../../core/data/data.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Batch, Envelope, Input } from "../../core/messages/envelope.ts";
import {
  concerns,
  isMineOf,
  joinShares,
  shareOf,
  sourcesOf,
} from "../../core/host/transfer/division.ts";
import { Host } from "../../core/host/host.ts";
import { ledgerOf, storedIn } from "../../core/host/records/ledger.ts";
import { applyStored } from "../../core/host/records/replay.ts";
import { type AgentId, agentId } from "../../core/id.ts";
import { shardOf } from "../../core/grid/shard.ts";
import { askingShardOf } from "../../core/contract/tags.ts";
import { boxId, plainGrid } from "../../sim/world/plain_grid.ts";

/** What all agents of a test have in common. */
export class Surroundings {
  now = 0;
  lives = 0n;
  /** What the agents have sent, and the test has not taken. */
  readonly mail: Envelope[] = [];
  readonly attempts: (ActivityStart & { end(event: ActivityEvent): void })[] = [];
  readonly notes: string[] = [];

  /** @param names Those of the agents. All others are clients. */
  constructor(public names: readonly string[]) {}

  get wallNow(): number {
    return 1_800_000_000_000 + this.now;
  }
}

interface Shard {
  readonly host: Host;
  readonly records: string[];
}

export class ShardHosts {
  readonly name: AgentId;
  #shards: Shard[];

  constructor(
    readonly around: Surroundings,
    name: string,
    readonly definition: AgentDefinition,
    public into: number | undefined,
  ) {
    this.name = agentId(name);
    this.#shards = Array.from({ length: into ?? 1 }, (_, at) => this.#start(at, undefined, 0));
  }

  get states(): object[] {
    return this.#shards.map(({ host }) => host.stateOf(this.name) ?? {});
  }

  get ledgers() {
    return this.states.map(ledgerOf);
  }

  /** Delivers a message as a proxy would. */
  deliver(from: string, message: AnyMessage): void {
    const shard = this.#shards[this.#shardOf(message)];
    const envelope = { from: agentId(from), to: this.name, message };
    if (shard !== undefined) this.#step(shard, [{ kind: "mail", envelope }]);
  }

  /** Fires the timers that are due. */
  wake(): void {
    for (const shard of this.#shards) this.#step(shard, []);
  }

  /** Copies the shares now. The result applies the records since, and starts the new shards, whose clocks are off by `skewMs`. */
  copy(into: number | undefined): (skewMs?: number) => void {
    const { definition, into: from } = this;
    const old = this.#shards;
    const copiedAt = old.map(({ records }) => records.length);
    const stored = this.states.map(storedIn);
    const targets = Array.from({ length: into ?? 1 }, (_, shard) => {
      const division = { from, into, shard };
      const shares = sourcesOf(division).map((source) => {
        const share = finish(shareOf(definition, stored[source], isMineOf(division)));
        return [source, encodeData(share)] as const;
      });
      return { division, shares };
    });
    return (skewMs = 0) => {
      this.into = into;
      this.#shards = targets.map(({ division, shares }) => {
        const whole = shares.map(([source, text]) =>
          (old[source]?.records ?? []).slice(copiedAt[source])
            .filter((record) => concerns(definition, record, isMineOf(division)))
            .reduce(
              (share, record) => applyStored(definition, share, record, {}),
              decodeData(text) as unknown,
            )
        );
        const text = encodeData(joinShares(definition, whole, division));
        return this.#start(division.shard, text, skewMs);
      });
    };
  }

  #shardOf(message: AnyMessage): number {
    if (this.into === undefined) return 0;
    return askingShardOf(message) ?? shardOf(message[this.definition.keyedBy ?? ""], this.into);
  }

  #start(index: number, text: string | undefined, skewMs: number): Shard {
    const { around, name, definition } = this;
    const placed = (id: string) => [id, { type: "own", box: id === name ? "here" : "there" }];
    const host = new Host({
      box: boxId("here"),
      grid: plainGrid(Object.fromEntries(around.names.map(placed))),
      definitions: new Map([["own", definition]]),
      seed: ++around.lives,
      checks: true,
      isClient: (id) => !around.names.includes(id),
      wallNow: () => around.wallNow + skewMs,
      ...this.into !== undefined &&
        { shard: index, leavesBox: (message: AnyMessage) => this.#shardOf(message) !== index },
    });
    const snapshot = text === undefined ? undefined : { version: 1, durable: [text] };
    const shard = { host, records: [] };
    this.#carryOut(shard, host.boot(around.now, new Map([[name, { snapshot, records: [] }]])));
    return shard;
  }

  #step(shard: Shard, inputs: Input[]): void {
    this.#carryOut(shard, shard.host.step(this.around.now, inputs));
  }

  #carryOut(shard: Shard, { appends, sends, outputs, notes, faults, busy }: Batch): void {
    const { around, name: agent } = this;
    for (const { error } of faults) throw error;
    for (const { record } of appends) shard.records.push(record);
    for (const { event } of notes) around.notes.push(event);
    around.mail.push(...sends);
    const end = (event: ActivityEvent) => {
      if (!this.#shards.includes(shard)) return;
      this.#step(shard, [{ kind: "device", agent, event: { device: "activity", event } }]);
    };
    for (const { output: { device, output } } of outputs) {
      if (device === "activity" && output.type === "start") {
        around.attempts.push({ ...output, end });
      }
    }
    if (busy) this.#step(shard, []);
  }
}
