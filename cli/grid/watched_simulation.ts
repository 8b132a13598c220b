// Puts all of a user's code in a simulation under a watch: agents, invariants, stand-ins and scripted clients.

import { sourcesOf } from "../../admin/load.ts";
import { definitionsOf, type Loaded } from "../../box/start/loader.ts";
import type { Rehearsed } from "../../sim/rehearsal/change/rehearsal.ts";
import type { ScriptedClient } from "../../sim/workload/scripted_client.ts";
import type { GridSimulation } from "../../sim/grid/scenario.ts";
import type { requireSimulation } from "../../sim/simulate/simulation_file.ts";
import type { HandlerWatch } from "./handler_watch.ts";

/** What a grid file says of its simulation, with all of the user's code under a watch. */
export function watchedSimulation(
  { file, grid, parts }: Awaited<ReturnType<typeof requireSimulation>>,
  watch: HandlerWatch,
): GridSimulation {
  watch.allow(grid);
  return { ...watchedParts(parts, watch), grid, ...watchedCode(file.loaded, watch, "agent type") };
}

/** The old or the new grid of a rehearsal, with all of the user's code under a watch. */
export function watchedRehearsed(
  { grid, draft, parts }: Omit<Rehearsed, "definitions">,
  loaded: Loaded,
  watch: HandlerWatch,
): Rehearsed {
  watch.allow(grid);
  const { definitions, stackOf } = watchedCode(loaded, watch, "agent type");
  return {
    grid,
    draft,
    definitions,
    stackOf,
    parts: parts && { ...watchedParts(parts, watch), stackOf },
  };
}

type SimulationParts = NonNullable<Rehearsed["parts"]>;

function watchedParts(parts: SimulationParts, watch: HandlerWatch): SimulationParts {
  const invariants = parts.invariants.map(({ name, invariant }) => ({
    name,
    invariant: watch.over(invariant, name),
  }));
  const standIns = parts.standIns && Object.fromEntries(
    Object.entries(parts.standIns).map(([agent, each]) => [agent, {
      ...each,
      activities: watch.over(each.activities, `stand-in ${each.name}`),
    }]),
  );
  const scriptedClients = parts.scriptedClients?.map((each) => watchedClient(each, watch)) ?? [];
  return { ...parts, invariants, scriptedClients, ...standIns && { standIns } };
}

/** A generator works only after it has returned, so each of its resumptions is watched. */
function watchedClient(client: ScriptedClient, watch: HandlerWatch): ScriptedClient {
  const watched = watch.over(
    { "a step": <T>(act: () => T) => act() },
    `scripted client ${client.name}`,
  );
  return {
    ...client,
    run(context) {
      const steps = client.run(context);
      const next = steps.next.bind(steps);
      return Object.assign(steps, {
        next: (reply: unknown) => watched["a step"](() => next(reply)),
      });
    },
  };
}

/** @param what What the watch calls a type, before its name. */
export function watchedCode(
  loaded: Loaded,
  watch: HandlerWatch,
  what: string,
): Required<Pick<GridSimulation, "definitions" | "stackOf">> {
  const sources = sourcesOf(loaded.types);
  const definitions = Array.from(
    definitionsOf(loaded),
    ([type, each]) => [type, watch.over(each, `${what} ${type}`)] as const,
  );
  for (const [type, each] of definitions) {
    if (sources.has(type)) watch.overSchemas(each.type, `${what} ${type}`);
  }
  return {
    definitions: new Map(definitions),
    stackOf: (type, error) => sources.get(type)?.stackOf(error),
  };
}
