// A host whose driver is the test: it has a journal, a time of day, and clients, and shows all that leaves.

import type { CompactionPass, FailureCount } from "../../core/contract/compaction.ts";
import type { ActivityEvent, ActivityOutput, ActivityStart } from "../../core/contract/activity.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Batch, DurableImage, Input } from "../../core/messages/envelope.ts";
import { Host } from "../../core/host/host.ts";
import type { KeyedData } from "../../core/host/store/keyed_data.ts";
import type { Storage } from "../../core/host/store/storage.ts";
import { agentId } from "../../core/id.ts";
import { boxId, plainGrid } from "../../sim/world/plain_grid.ts";
import { finish } from "../../core/data/capture.ts";
import { withIndexSource } from "./index_source.ts";

const self = agentId("agent");

/** Runs one agent, `agent`, which has the route `peer` to another box. All other names are clients. */
export class Stepper {
  host!: Host;
  wallNow = 1_800_000_000_000;
  sent: (AnyMessage & { to: string })[] = [];
  commands: ActivityOutput[] = [];
  notes: string[] = [];
  errors: unknown[] = [];
  image: DurableImage & { records: string[] } = { records: [] };
  /** For the host of the next start. */
  options = {};
  #now = 0;
  #wakeAt: number | undefined;
  #lives = 0n;

  /** @param storage With it, an agent with `keyedBy` has a store, which gets its changes only from {@linkcode flush}. */
  constructor(public definition: AgentDefinition, public attrs = {}, readonly storage?: Storage) {
    this.restart();
  }

  get durable() {
    return Reflect.get(this.host.stateOf(self) ?? {}, "durable");
  }

  get ledger() {
    return Reflect.get(this.host.stateOf(self) ?? {}, "ovid.ledger");
  }

  get status() {
    return this.host.statuses(this.#now)[0]?.says;
  }

  /** The attempts that were started since the last call. */
  started(): ActivityStart[] {
    return this.commands.splice(0).filter((each) => each.type === "start");
  }

  /** Starts anew from the journal. Its records must give the state that the agent has. */
  restart(definition = this.definition): void {
    // The entities of a store have no order.
    const isCompared = definition === this.definition && this.storage === undefined;
    const before = isCompared ? this.host?.snapshot()?.get(self) : undefined;
    this.definition = definition;
    this.host = new Host({
      box: boxId("here"),
      grid: plainGrid({
        agent: { type: "own", box: "here", attrs: this.attrs, routes: { peer: ["peer"] } },
        peer: { type: "other", box: "there" },
      }),
      definitions: new Map([["own", withIndexSource(definition)]]),
      seed: ++this.#lives,
      checks: true,
      storage: this.storage,
      isClient: (id) => id !== self && id !== "peer",
      wallNow: () => this.wallNow,
      ...this.options,
    });
    finish(this.host.rebuild(self, this.image));
    const [was, is] = [before, before && this.host.snapshot()?.get(self)].map((each) =>
      each?.durable.join("")
    );
    if (was !== undefined && was !== is) throw new Error(`It had ${was}, and has ${is}`);
    this.#carryOut(this.host.boot(this.#now));
  }

  /** Replaces the journal by a snapshot. */
  compact(): void {
    this.image = { snapshot: this.host.snapshot()?.get(self), records: [] };
  }

  get data(): KeyedData {
    const [data] = this.host.stored.keys();
    return data;
  }

  /** Begins a flush. The result ends it. */
  beginFlush(): () => void {
    const { data } = this;
    const flush = data.beginFlush();
    return () => {
      let step = flush.next();
      while (!step.done) step = flush.next();
      data.store.commit(step.value);
      data.endFlush();
    };
  }

  flush(): void {
    this.beginFlush()();
  }

  /** Replaces the journal by a snapshot that names the store. */
  checkpoint(): void {
    const { version = 0, durable = [] } = this.host.capture().get(self) ?? {};
    this.flush();
    const snapshot = { version, durable: [[...durable].join("")] };
    this.image = { snapshot, records: [], ...this.storage && { stores: this.storage.stores } };
  }

  /** Delivers a message, and returns what was sent since the last call. */
  deliver(from: string, message: AnyMessage) {
    this.#step({ kind: "mail", envelope: { from: agentId(from), to: self, message } });
    return this.sent.splice(0);
  }

  /** Delivers a request with an identity that is stamped now. */
  request(
    from: string,
    number: number,
    message: AnyMessage,
    { acked = 0, at = this.wallNow, ...more } = {},
  ) {
    const tag = Object.keys(more).length === 0 ? [number, at, acked] : [number, at, acked, more];
    return this.deliver(from, { ...message, "ovid.request": tag });
  }

  end(event: ActivityEvent) {
    this.#step({ kind: "device", agent: self, event: { device: "activity", event } });
    return this.sent.splice(0);
  }

  /** Lets time pass while nothing runs. */
  skip(ms: number): void {
    this.#now += ms;
    this.wallNow += ms;
  }

  advance(ms: number) {
    const endsAt = this.#now + ms;
    for (;;) {
      const next = Math.min(Math.max(this.#wakeAt ?? Infinity, this.#now), endsAt + 1);
      const now = Math.min(next, endsAt);
      this.wallNow += now - this.#now;
      this.#now = now;
      if (next > endsAt) return this.sent.splice(0);
      this.#carryOut(this.host.step(now, []));
    }
  }

  /** Runs one pass of `ovid compact`. Returns what the agent waits for, what it keeps until when, and its counts. */
  pass(phase: CompactionPass["phase"], at = this.wallNow, id = "test") {
    const waits: string[] = [];
    const kept = new Map<string, number>();
    const failures: FailureCount[] = [];
    this.#carryOut(this.host.compact(this.#now, {
      ...{ id, phase, at, positions: new Map() },
      waits: (text) => waits.push(text),
      keeps: (text, until = Infinity) => kept.set(text, Math.max(until, kept.get(text) ?? 0)),
      counts: (each) => failures.push(each),
    }));
    return { waits, kept, failures };
  }

  #step(input: Input): void {
    this.#carryOut(this.host.step(this.#now, [input]));
  }

  #carryOut({ appends, sends, outputs, notes, faults, wakeAt, busy }: Batch): void {
    this.#wakeAt = wakeAt;
    for (const { record } of appends) this.image.records.push(record);
    for (const { to, message } of sends) this.sent.push({ to, ...message });
    for (const { event, fault } of notes) {
      this.notes.push(event);
      if (fault !== undefined) this.errors.push(fault.error);
    }
    for (const { output } of outputs) {
      if (output.device === "activity") this.commands.push(output.output);
    }
    for (const { error } of faults) {
      this.errors.push(error);
      this.#carryOut(this.host.revive(this.#now, self, this.image));
    }
    if (busy) this.#carryOut(this.host.step(this.#now, []));
  }
}
