// The default workload of a grid: generated clients send the requests and queries that its agents
// declare. The grid's scripted clients run beside them.

import type { GeneratedSettings, Simulation } from "../../core/config/simulation.ts";
import { failureType } from "../../core/messages/failure.ts";
import type { GridProgram } from "../world/definitions.ts";
import { namesOf, type Offer, offersOf } from "./generated/offers.ts";
import { entitySubjectOf } from "./generated/knowledge.ts";
import { GeneratedRequests } from "./generated/requests.ts";
import type { Play } from "../search/scenario.ts";
import { ownAgentsOf, ownAgentsOfAll } from "../world/devices/activities.ts";
import { askerType } from "../world/plain_grid.ts";
import type { StackOf } from "../world/thrown.ts";
import type { World } from "../world/world.ts";
import { makeAsker } from "./asker.ts";
import {
  GeneratedClient,
  type GeneratedSizes,
  type SharedClientState,
} from "./generated_client.ts";
import { OpenRequests } from "./open_requests.ts";
import { askerOn, clientBoxes } from "./request_sender.ts";
import { Rivals } from "./rivals.ts";
import type { ScriptedClient } from "./scripted_client.ts";
import { scriptedBoxes, scriptedSizes, withScripted } from "./scripted_play.ts";
import { ScriptedTargets } from "./scripted_targets.ts";
import { playOf, type Workload } from "./workload.ts";

interface Version extends GridProgram {
  readonly stackOf?: StackOf;
  readonly simulation?: Simulation | undefined;
  /** Only the scripted clients of the last version run. */
  readonly scriptedClients?: readonly ScriptedClient[];
}

/** The name of the counter of the requests of one type to an agent that have had an effect. */
export const effectMark = (agent: string, type: string): string => `effect.${agent}.${type}`;

/** The types of requests that clients may send to all of these versions of a grid. */
export function offersIn(
  { to, except = [] }: GeneratedSettings,
  versions: readonly Version[],
): Offer[] {
  const agents = ownAgentsOfAll(versions).filter(([name]) => [to ?? name].flat().includes(name));
  return [...Map.groupBy(agents, ([name]) => name)]
    .flatMap(([name, all]) => offersOf(name, all.map(([, definition]) => definition)))
    .filter(({ agent, type }) => !namesOf(agent, type).some((name) => except.includes(name)));
}

/**
 * @param versions The grids of a run, the oldest first.
 * @param isUpgraded Whether clients may send requests that only the last version understands.
 */
export function generatedWorkload(
  settings: GeneratedSettings,
  versions: readonly Version[],
  isUpgraded?: (world: World) => boolean,
): Workload {
  const early = offersIn(settings, versions);
  const late = isUpgraded ? offersIn(settings, versions.slice(-1)) : [];
  const { scriptedClients: definitions = [], simulation } = versions.at(-1) ?? {};
  if (early.length + late.length + definitions.length === 0) {
    return {
      sizes: {},
      play: () => ({ ...playOf([]), mayLackAnswers: true }),
    };
  }
  const keyFields = new Set(
    versions.flatMap(({ definitions }) => [...definitions.values()])
      .flatMap(({ keyedBy }) => keyedBy ?? []),
  );
  const subjects = new Map(
    ownAgentsOfAll(versions).filter(([, { keyedBy }]) => keyedBy !== undefined)
      .map(([agent, definition]) => [agent, entitySubjectOf(definition)]),
  );
  const { clients, requests, keys } = settings;
  const targets = new ScriptedTargets(
    versions.map((each) => ownAgentsOf(each.grid, each.definitions)),
  );
  const { requestTypes, answerTypes } = targets;
  const workload: Workload<GeneratedSizes> = {
    sizes: { clients, requests, keys, ...scriptedSizes(definitions) },
    definitions: [
      makeAsker(askerType, requestTypes, [...answerTypes, failureType], { keepsOpen: true }),
    ],
    agents: (sizes) =>
      Object.fromEntries([
        ...clientBoxes(sizes.clients),
        ...definitions.flatMap((each) => scriptedBoxes(each, sizes)),
      ].map((box) => [askerOn(box), { type: askerType, box, isClient: true }])),
    play(stage) {
      const run: SharedClientState = {
        stage,
        settings,
        stackOf: versions.at(-1)?.stackOf,
        offers: () => isUpgraded?.(stage.world) ? late : early,
        requests: new GeneratedRequests({
          random: stage.random,
          keys: stage.sizes.keys,
          offers: [...early, ...late],
          keyFields,
          subjects,
          onEffect: ({ agent, type }) => stage.count(effectMark(agent, type)),
        }),
        open: new OpenRequests(stage, settings.mayWait),
        rivals: new Rivals(stage),
      };
      stage.observeSteps?.(run.requests.observe);
      const asking = clientBoxes(stage.sizes.clients).map((box) => new GeneratedClient(box, run));
      run.rivals.clients.push(...asking);
      const visit: Play["visit"] = (aim, inMs) => asking.forEach((each) => each.visit(aim, inMs));
      const play = { ...playOf(asking), ...run.requests.isDeep && asking.length > 0 && { visit } };
      // A run without any answer passes here, since all of its requests may legitimately still
      // wait.
      const generated = { ...play, mayLackAnswers: true };
      return definitions.length === 0
        ? run.open.awaitedBy(generated)
        : withScripted(generated, { definitions, targets, simulation, isUpgraded }, run);
    },
  };
  return workload;
}
