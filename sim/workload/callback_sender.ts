// Adds the callbacks of stand-ins to any workload. Each stand-in that calls back gets a box, from
// which it sends requests as a client does. sim/world/devices/callbacks.ts decides when.

import type { GeneratedSettings, Simulation } from "../../core/config/simulation.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { failureType } from "../../core/messages/failure.ts";
import { anyResult } from "../checker/history.ts";
import type { Play, Stage } from "../search/scenario.ts";
import type { GridProgram } from "../world/definitions.ts";
import { ownAgentsOf } from "../world/devices/activities.ts";
import type { Delivery } from "../world/devices/callbacks.ts";
import type { StandIns } from "../world/devices/stand_in.ts";
import { callbackAskerType } from "../world/plain_grid.ts";
import type { StackOf } from "../world/thrown.ts";
import type { World } from "../world/world.ts";
import { formatRequest, makeAsker } from "./asker.ts";
import { isPresent, OpenRequests, retryMsDefault } from "./open_requests.ts";
import { askerOn, judgeFailure } from "./request_sender.ts";
import { ScriptedTargets } from "./scripted_targets.ts";
import type { Workload } from "./workload.ts";

/** How often a delivery is tried if it fails in a way that the grid allows, and how far apart. */
const redelivery = { triesMax: 10, ms: 500 };

export interface CallbackOptions {
  readonly simulation: Simulation;
  readonly standIns?: StandIns;
  readonly stackOf?: StackOf;
  /** The grids of a run, the oldest first. */
  readonly versions: readonly GridProgram[];
  /**
   * In the rehearsal of an upgrade: whether the upgrade is over. A grid change is over when the
   * faults are.
   */
  readonly isUpgraded?: (world: World) => boolean;
}

/**
 * The box of a stand-in. Its name is sanitized and suffixed, since a stand-in's name may be any
 * text, even the name of an agent or a client.
 */
const boxOf = (standIn: string) => `${standIn.replace(/\W/g, "_").slice(0, 40)}-callback`;

/**
 * The numbers of the two askers on a stand-in's box. The forwarder acts as an agent, and sends the
 * requests that clients may not send.
 */
const askers = { client: 1, forwarder: 2 };

/** Adds the stand-ins' callbacks to a workload, if any calls back and the workload lacks them. */
export function withCallbacks(workload: Workload, options: CallbackOptions): Workload {
  const { definitions = [] } = workload;
  const type = callbackAskerType;
  const boxes = Object.values(options.standIns ?? {})
    .flatMap(({ name, callsBack }) => callsBack ? boxOf(name) : []);
  if (boxes.length === 0 || definitions.some((each) => each.type === type)) return workload;
  const versions = options.versions.map(({ grid, definitions }) => ownAgentsOf(grid, definitions));
  const targets = new ScriptedTargets(versions.map(withoutFromClients));
  const answers = [...targets.answerTypes, failureType];
  const own = Object.fromEntries(boxes.flatMap((box) => [
    [askerOn(box, askers.client), { type, box, isClient: true as const }],
    [askerOn(box, askers.forwarder), { type, box }],
  ]));
  return {
    ...workload,
    definitions: [
      ...definitions,
      makeAsker(type, targets.requestTypes, answers, { keepsOpen: true }),
    ],
    agents: (sizes) => ({ ...workload.agents?.(sizes), ...own }),
    play(stage) {
      const sender = new CallbackSender(stage, { ...options, targets, agents: versions.at(-1) });
      return sender.join(workload.play(stage), boxes);
    },
  };
}

function withoutFromClients(agents: ReadonlyMap<string, AgentDefinition>) {
  return new Map(Array.from(agents, ([name, { fromClients: _, ...rest }]) => [name, rest]));
}

interface SenderOptions extends CallbackOptions {
  readonly targets: ScriptedTargets;
  /** The agents of the last version. */
  readonly agents: ReadonlyMap<string, AgentDefinition> | undefined;
}

class CallbackSender {
  readonly #stage: Stage<never>;
  readonly #options: SenderOptions;
  readonly #settings: { type?: string } & Pick<GeneratedSettings, "mayThrow" | "mayWait">;
  readonly #open: OpenRequests;
  #asked = 0;
  #isHealed = false;

  constructor(stage: Stage<never>, options: SenderOptions) {
    const { workload } = options.simulation;
    this.#stage = stage;
    this.#options = options;
    this.#settings = typeof workload === "string" ? {} : workload;
    this.#open = new OpenRequests(stage, this.#settings.mayWait);
    stage.world.activities.callbacks.send = (delivery, arrived) => this.#deliver(delivery, arrived);
  }

  /** Wraps `play` so that it also heals these boxes, and waits for the answers to callbacks. */
  join(play: Play, boxes: readonly string[]): Play {
    const own = this.#open.awaitedBy({ done: () => true, committed: () => 0 });
    const core = play.core?.bind(play);
    // A user's `Play` may be an instance of a class, whose methods a spread does not copy.
    return {
      ...play,
      ...core && { core: (random) => [...new Set([...core(random), ...boxes])] },
      committed: () => play.committed(),
      call: (box, servers) => play.call?.(box, servers),
      mayLose: (box) => play.mayLose?.(box) ?? true,
      done: () => play.done(),
      converged: () => play.converged?.() !== false && own.done(),
      waitsFor: () => play.waitsFor?.() ?? own.waitsFor?.(),
      conclude: () => [play, own].forEach((each) => each.conclude?.()),
      healed: (core) => {
        this.#isHealed = true;
        for (const each of [play, own]) each.healed?.(core);
      },
    };
  }

  /** Validates and sends a delivery. In a rehearsal, it waits until the agent understands it. */
  #deliver(delivery: Delivery, arrived: () => void, tries = 1): void {
    const { world, violated } = this.#stage;
    const { agents, targets, isUpgraded } = this.#options;
    const { from, agent, message } = delivery;
    const definition = agents?.get(agent);
    // The final grid of this change does not have the agent, so drop the callback.
    if (definition === undefined) return arrived();
    const problem = targets.validateRequest(agent, message);
    if (problem !== undefined) violated(`Stand-in ${from} cannot call back: ${problem}`);
    const isPublic = definition.fromClients?.includes(message.type) ?? true;
    const asker = askerOn(boxOf(from), isPublic ? askers.client : askers.forwarder);
    const isKnown = (isUpgraded?.(world) ?? this.#isHealed) || targets.isKnownToAll(agent, message);
    const again = (tries: number) =>
      world.at(world.now + redelivery.ms, () => this.#deliver(delivery, arrived, tries));
    if (!isKnown || !isPresent(agent, asker, world)) return again(tries);
    this.#ask(asker, delivery, (hasFailed) => {
      if (hasFailed && tries < redelivery.triesMax) again(tries + 1);
      else arrived();
    });
  }

  /**
   * Sends a callback until it is answered. Calls `end` on the reply, or once it is known that the
   * agent will answer later.
   */
  #ask(asker: string, { from, agent, message }: Delivery, end: (hasFailed: boolean) => void): void {
    const { world, history, count } = this.#stage;
    const number = ++this.#asked;
    // Only the model of a generated workload takes messages as its operations.
    const call = this.#settings.type === "generated"
      ? history.invoke(`${boxOf(from)}.${number}`, message as Json, world.nowUs)
      : undefined;
    const isEarly = world.oldBoxes.length > 0;
    let hasReply = false;
    const onReply = (reply: AnyMessage) => {
      hasReply = true;
      if (reply.type !== failureType) {
        count(`callback.${message.type}`);
        if (call !== undefined) {
          history.answer(call, isEarly ? anyResult : reply as Json, world.nowUs);
        }
      } else if (reply.field === undefined) {
        const run = {
          stage: this.#stage,
          settings: this.#settings,
          stackOf: this.#options.stackOf,
        };
        judgeFailure({ agent, message }, reply, run);
        return end(true);
      }
      end(false);
    };
    const request = { asker, number, message, targets: [agent], onReply };
    const watch = () => {
      if (hasReply) return;
      // Once the faults are over, `OpenRequests` repeats the request.
      if (this.#isHealed && !this.#open.isOwed(request)) return end(false);
      if (!this.#isHealed && isPresent(agent, asker, world)) {
        world.line(asker, formatRequest(agent, message, number));
      }
      world.at(world.now + retryMsDefault, watch);
    };
    this.#open.add(request);
    world.at(world.now + (this.#isHealed ? retryMsDefault : 0), watch);
  }
}
