// Counts what happens on a box. A request counts on the box that runs its agent, from its arrival until its answer may
// leave. With `boxes` that is the executor's box, where both travel inside the messages of a proxy.

import type { AnyMessage } from "../../../core/contract/agent.ts";
import type { AgentDefinition } from "../../../core/contract/definition.ts";
import type { HttpOutput } from "../../../core/contract/devices.ts";
import { failedRunNote } from "../../../core/contract/is_workflow.ts";
import { answerField, requestField } from "../../../core/contract/tags.ts";
import { isDeferral } from "../../../core/contract/time_limit.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { isConfigAgent } from "../../../core/grid/change.ts";
import { agentsOf, type Grid } from "../../../core/grid/grid.ts";
import { roleOf, wholeType } from "../../../core/grid/parts.ts";
import type { MailMeter } from "../../../core/host/options.ts";
import { WholeAgents } from "../../../core/host/whole_agents.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import type { Envelope, Fault, Note } from "../../../core/messages/envelope.ts";
import type { Clock } from "../../../transport/clock.ts";
import { AgentCounts, type Forward, type RequestStatus } from "./agent_counts.ts";
import { BurstClock } from "./burst_clock.ts";
import { Histogram } from "./histogram.ts";
import { openMsMax, RequestTimer } from "./open_requests.ts";

/** How often old requests are forgotten. */
const sweepMs = 10_000;

/** The message inside one between a proxy and an executor. No schema has checked it yet. */
const innerOf = (message: AnyMessage): AnyMessage => fieldsOf(message.message) as AnyMessage;

export class Meter implements MailMeter {
  /** The agents that this box can run, by their names in the grid file. */
  agents: ReadonlyMap<string, AgentCounts> = new Map();
  /** How often each replica has become the leader of its group. */
  readonly elections = new Map<string, number>();
  readonly syncs: Histogram = new Histogram();
  readonly #box: BoxId;
  readonly #clock: Pick<Clock, "now">;
  readonly #burstClock: BurstClock;
  readonly #forward: Forward | undefined;
  #open: ReadonlyMap<AgentId, RequestTimer> = new Map();
  #whole = new WholeAgents([]);
  #sweepAt = 0;

  constructor(box: BoxId, clock: Pick<Clock, "now">, forward?: Forward) {
    this.#box = box;
    this.#clock = clock;
    this.#burstClock = new BurstClock(clock);
    this.#forward = forward;
  }

  /** Switches to this grid and this code. Agents that stay keep their counts. */
  follow(grid: Grid, definitions: ReadonlyMap<string, AgentDefinition>): void {
    this.#whole = new WholeAgents(grid.agents.values());
    const agents = new Map<string, AgentCounts>();
    const open = new Map<AgentId, RequestTimer>();
    for (const { id, type } of agentsOf(grid, this.#box)) {
      if (isConfigAgent(id) || (this.#whole.isPart(id) && roleOf(type) !== "executor")) continue;
      const counts = agents.getOrInsertComputed(
        this.nameOf(id),
        (name) => this.agents.get(name) ?? new AgentCounts(name, this.#forward),
      );
      const definition = definitions.get(wholeType(type));
      if (definition !== undefined) counts.follow(definition);
      open.set(id, this.#open.get(id) ?? new RequestTimer(counts, this.#burstClock));
    }
    this.agents = agents;
    this.#open = open;
  }

  /** The name in the grid file of the agent that a part or a shard belongs to. */
  nameOf(id: string): string {
    return this.#whole.nameOf(id);
  }

  queued({ from, to, message }: Envelope): void {
    if (message.type === "ovid.mail") this.#open.get(to)?.arrived(message.from, innerOf(message));
    else if (message[requestField] !== undefined) this.#open.get(to)?.arrived(from, message);
  }

  delivered(envelope: Envelope): void {
    const { from, to, message } = envelope;
    if (message.type === "ovid.mail") this.#open.get(to)?.begun(message.from, innerOf(message));
    else if (message[requestField] !== undefined) this.#open.get(to)?.begun(from, message);
    // An answer to an agent of this box never leaves the host.
    else this.released(envelope);
  }

  released({ from, to, message }: Envelope): void {
    if (message.type === "ovid.hand") {
      const open = this.#open.get(from);
      open?.answered(message.to, innerOf(message));
      if (!Array.isArray(message.more)) return;
      for (const each of message.more) if (each) open?.answered(each.to, innerOf(each));
    } else if (message[answerField] !== undefined) this.#open.get(from)?.answered(to, message);
  }

  fault({ agent, error }: Fault): void {
    if (!isDeferral(error)) this.agents.get(this.nameOf(agent))?.addError(this.#clock.now());
  }

  note({ agent, event, detail }: Note): void {
    const leads = event === "paxos.leads" || (event === "vr.normal" && fieldsOf(detail).primary);
    if (leads && agent) this.elections.set(agent, (this.elections.get(agent) ?? 0) + 1);
    if (event !== failedRunNote || agent === undefined) return;
    const counts = this.agents.get(this.nameOf(agent));
    if (counts?.failedRuns !== undefined) counts.failedRuns++;
  }

  http(agent: AgentId, output: HttpOutput): void {
    if (output.type !== "respond" && output.type !== "begin") return;
    const { status } = output;
    if (!Number.isInteger(status) || status < 100 || status > 599) return;
    const responses = this.agents.get(agent)?.responses;
    responses?.set(status, (responses.get(status) ?? 0) + 1);
  }

  tick(): void {
    const now = this.#clock.now();
    if (now < this.#sweepAt) return;
    this.#sweepAt = now + sweepMs;
    for (const open of this.#open.values()) open.forget(now - openMsMax);
  }

  /** The agents that have had a request or an error. */
  status(): RequestStatus[] {
    const now = this.#clock.now();
    return Array.from(this.agents.values(), (counts) => counts.status(now))
      .filter(({ outcomes, errors }) => errors > 0 || Object.values(outcomes).some(Boolean));
  }
}
