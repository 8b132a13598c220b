// The workload of a grid that describes none: clients send the requests and queries that its agents declare.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { GeneratedSettings } from "../../core/config/simulation.ts";
import type { Json } from "../../core/data/data.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { messageOf } from "../../core/error.ts";
import { failureType } from "../../core/messages/failure.ts";
import { type Grid, typeOf } from "../../core/grid/grid.ts";
import { anyResult } from "../checker/history.ts";
import type { Stage } from "../runs/scenario.ts";
import { ownAgentsOf } from "../world/activities.ts";
import type { WorldEvent } from "../world/event.ts";
import { askerType } from "../world/plain_grid.ts";
import { describeThrown, type StackOf } from "../world/thrown.ts";
import type { World } from "../world/world.ts";
import { openRunsIn } from "../world/workflow_runs.ts";
import { formatRequest, makeAsker, numberIn, parseMessage } from "./asker.ts";
import { type Drawn, GeneratedRequests, type Offer, offersOf } from "./generated_requests.ts";
import { isPresent, type OpenRequest, OpenRequests, retryMsDefault } from "./open_requests.ts";
import { type Aim, type Rival, Rivals } from "./rivals.ts";
import { paceOf } from "./typist.ts";
import { type Client, playOf, type Workload } from "./workload.ts";

type GeneratedSizes = "clients" | "requests" | "keys";

interface Version {
  readonly grid: Grid;
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
  readonly stackOf?: StackOf;
}

/** How many copies a client sends before it goes on to its next request. */
const copiesMax = 4;

/** For how long after the faults clients go on. Each request may wait, and all must fit into the time for liveness. */
const afterFaultsMs = 5000;

const thinkMsMax = 2000;

/** The codes of failures that are no mistake of an agent. */
const blameless: readonly unknown[] = ["tooOld", "clockAhead", "deleted"];

const askerOf = (client: number) => `client${client}/1`;

/** What clients may send to all of these versions of a grid. */
export function offersIn({ to }: GeneratedSettings, versions: readonly Version[]): Offer[] {
  const agents = versions.flatMap(({ grid, definitions }) => [...ownAgentsOf(grid, definitions)])
    .filter(([name]) => [to ?? name].flat().includes(name));
  return [...Map.groupBy(agents, ([name]) => name)]
    .flatMap(([name, all]) => offersOf(name, all.map(([, definition]) => definition)));
}

/**
 * @param versions The grids of a run, the oldest first.
 * @param isUpgraded Whether clients may send what only the last one understands.
 */
export function generatedWorkload(
  settings: GeneratedSettings,
  versions: readonly Version[],
  isUpgraded?: (world: World) => boolean,
): Workload {
  const early = offersIn(settings, versions);
  const late = isUpgraded ? offersIn(settings, versions.slice(-1)) : [];
  const all = [...early, ...late];
  if (all.length === 0) return { sizes: {}, play: () => ({ ...playOf([]), committed: () => 1 }) };
  const keyFields = new Set(
    versions.flatMap(({ definitions }) => [...definitions.values()])
      .flatMap(({ keyedBy }) => keyedBy ?? []),
  );
  const { clients, requests, keys } = settings;
  const answers = [...all.flatMap(({ answers }) => answers), failureType];
  const workload: Workload<GeneratedSizes> = {
    sizes: { clients, requests, keys },
    definitions: [makeAsker(askerType, all.map(({ type }) => type), answers, { keepsOpen: true })],
    agents: ({ clients: length }) =>
      Object.fromEntries(Array.from({ length }, (_, index) => [
        askerOf(index + 1),
        { type: askerType, box: `client${index + 1}`, isClient: true },
      ])),
    play(stage) {
      const run: Run = {
        stage,
        settings,
        stackOf: versions.at(-1)?.stackOf,
        offers: () => isUpgraded?.(stage.world) ? late : early,
        requests: new GeneratedRequests(
          stage.random,
          stage.sizes.keys,
          keyFields,
          (agent) => openRunsIn(stage.world, agent),
        ),
        open: new OpenRequests(stage, settings.mayWait),
        rivals: new Rivals(stage),
      };
      const { clients: length } = stage.sizes;
      const asking = Array.from({ length }, (_, index) => new GeneratedClient(index + 1, run));
      run.rivals.clients.push(...asking);
      stage.world.observe((event) => {
        for (const client of asking) client.see(event);
      });
      const play = playOf(asking);
      // A run without any answer is fine here: all of its requests may rightly wait.
      return run.open.awaitedBy({ ...play, committed: () => 1 + play.committed() });
    },
  };
  return workload;
}

/** What the clients of a run share. */
interface Run {
  readonly stage: Stage<GeneratedSizes>;
  readonly settings: GeneratedSettings;
  readonly stackOf: StackOf | undefined;
  readonly requests: GeneratedRequests;
  readonly open: OpenRequests;
  readonly rivals: Rivals;
  offers(): readonly Offer[];
}

class GeneratedClient implements Client, Rival {
  committed = 0;
  readonly box: string;
  readonly #asker: string;
  readonly #run: Run;
  readonly #think: () => number;
  /** How many more requests it makes. */
  #left: number;
  #endsAt = Infinity;
  #asked = 0;
  /** Counts the plans to ask: those before the last one are ignored. */
  #plans = 0;
  /** In a history, a client has one open call at most. */
  #lives = 0;
  #sent: OpenRequest | undefined;

  constructor(number: number, run: Run) {
    const { random, sizes, safetyMs } = run.stage;
    this.box = `client${number}`;
    this.#asker = askerOf(number);
    this.#run = run;
    this.#left = sizes.requests;
    this.#think = paceOf(random, sizes.requests, safetyMs);
    this.#plan();
  }

  get done(): boolean {
    return this.#left <= 0 && this.#sent === undefined;
  }

  get waitsFor(): string | undefined {
    return this.#sent && `${this.box} has no answer to ${JSON.stringify(this.#sent.message)}`;
  }

  askNow(): void {
    if (this.#sent === undefined) this.#ask();
  }

  askAt(aim: Aim): boolean {
    if (this.#sent !== undefined || this.#left <= 0) return false;
    this.#ask(aim);
    return true;
  }

  heal(): void {
    this.#left = Math.max(1, this.#left);
    this.#endsAt = this.#run.stage.world.now + afterFaultsMs;
    if (this.#sent === undefined) this.#plan();
  }

  see(event: WorldEvent): void {
    if (event.kind !== "output" || event.output.agent !== this.#sent?.asker) return;
    const { output } = event.output.output;
    if (output.type !== "print" || numberIn(output.text) !== this.#sent.number) return;
    this.#sent.onReply(parseMessage(output.text));
    this.#plan();
  }

  #plan(): void {
    const { world } = this.#run.stage;
    const plan = ++this.#plans;
    this.#sent = undefined;
    if (world.now > this.#endsAt) this.#left = 0;
    if (this.#left <= 0) return;
    world.at(world.now + Math.min(this.#think(), thinkMsMax), () => {
      if (plan === this.#plans) this.#ask();
    });
  }

  #ask(aim?: Aim): void {
    const { stage: { world, history, count }, requests, rivals, offers } = this.#run;
    this.#plans++;
    this.#left--;
    const present = offers().filter(({ agent }) => isPresent(agent, this.#asker, world));
    const drawn = requests.next(present, world.clock(this.box).wallNow(world.nowUs), aim);
    if (drawn === undefined) return this.#plan();
    const { agent, message } = drawn;
    const call = history.invoke(`${this.box}.${this.#lives}`, message as Json, world.nowUs);
    // A model describes only the new code.
    const isEarly = world.oldBoxes.length > 0;
    const onReply = (reply: AnyMessage) => {
      this.committed++;
      if (reply.type === failureType) {
        if (reply.code === "taken" && !reply.isLater) history.fail(call);
        else this.#lives++;
        // A refusal for a unique field is an ordinary outcome.
        if (reply.field !== undefined) return count(`answered.${message.type}`);
        return judgeFailure(drawn, reply, this.#run);
      }
      count(`answered.${message.type}`);
      requests.learn(drawn, reply);
      history.answer(call, isEarly ? anyResult : reply as Json, world.nowUs);
    };
    const sent = { asker: this.#asker, number: ++this.#asked, targets: [agent], message, onReply };
    this.#sent = sent;
    this.#send(sent, agent, 0);
    rivals.follow(drawn, () => sent === this.#sent);
  }

  #send(sent: OpenRequest, agent: string, copies: number): void {
    if (sent !== this.#sent) return;
    const { stage: { world }, open } = this.#run;
    if (copies === copiesMax || !isPresent(agent, sent.asker, world)) {
      this.#lives++;
      open.add(sent);
      return this.#plan();
    }
    world.line(sent.asker, formatRequest(agent, sent.message, sent.number));
    world.at(world.now + retryMsDefault, () => this.#send(sent, agent, copies + 1));
  }
}

/** Any client can send what a schema accepts, so a throw is a mistake unless the grid says otherwise. */
function judgeFailure({ agent, message }: Drawn, { code, why }: AnyMessage, run: Run): void {
  const { stage: { world, violated, count }, settings: { mayThrow = [] }, stackOf } = run;
  const hasThrown = code === undefined || code === "later";
  if (hasThrown ? mayThrow.includes(message.type) : blameless.includes(code)) {
    return count(`failed.${message.type}`);
  }
  if (!hasThrown) violated(`Agent "${agent}" refused ${JSON.stringify(message)}: ${why}`);
  const { fault } = world.failures.findLast(({ fault }) => messageOf(fault.error) === why) ?? {};
  const thrown = fault &&
    describeThrown(fault.error, stackOf?.(typeOf(fault.agent, world.grid) ?? "", fault.error));
  violated([
    `Agent "${agent}" threw for ${JSON.stringify(message)}: ${thrown ?? why}`,
    "Its schema accepts this message. Fix the handler, or narrow the schema. If it is meant to throw:",
    `"simulation": { "workload": { "type": "generated", "mayThrow": ${
      JSON.stringify([...mayThrow, message.type])
    } } }`,
  ].join("\n"));
}
