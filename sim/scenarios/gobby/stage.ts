// The servers and users of a run of Gobby, as all of its judges know them.

import type { ClientState } from "../../../agents/gobby/client/state.ts";
import type { GobbyOperation } from "../../../agents/gobby/machine/operation.ts";
import type { AskOutcome } from "../../../agents/gobby/protocol.ts";
import type { Stage } from "../../search/scenario.ts";
import { boxOf, namesOf } from "../suite.ts";
import type { Asking, GobbyNotification, RunnerInput } from "./script_runner.ts";

export interface GobbyStage extends Stage<never> {
  readonly servers: readonly string[];
  readonly replicas: readonly string[];
  /** The ids of the gobby_askers. */
  readonly users: readonly string[];
  /** The gobby_clients by their boxes. */
  readonly clients: ReadonlyMap<string, string>;
  /** By how much any clock may be too fast or too slow, in millionths. */
  readonly driftPpm: number;
  /**
   * Fails the run for a promise that rests on the servers' clocks, such as a single master or the age
   * of a stale read, unless the fault `freeze` has stopped them. All other promises must still hold.
   */
  readonly mistimed: (what: string) => void;
  /** The client on a box; undefined while it is down. */
  readonly clientOn: (box: string) => ClientState | undefined;
}

export function gobbyStage(
  stage: Stage<never>,
  { servers, clients, driftPpm }: Record<"servers" | "clients" | "driftPpm", number>,
): GobbyStage {
  const users = namesOf("c", clients);
  const probes = new Map(users.map((user) => [boxOf(user), stage.world.probe(`${user}_client`)]));
  let hasFrozen = false;
  stage.world.observe((event) => {
    if (event.kind === "clock") hasFrozen ||= stage.world.clock(event.box).isWallSet;
  });
  return {
    ...stage,
    mistimed: (what) => hasFrozen ? undefined : stage.violated(what),
    servers: namesOf("s", servers),
    replicas: namesOf("r", servers),
    users,
    clients: new Map(users.map((user) => [boxOf(user), `${user}_client`])),
    driftPpm,
    clientOn: (box) => probes.get(box)?.state as ClientState | undefined,
  };
}

export type UserRequest = Omit<Asking, "ask"> & { readonly operation: GobbyOperation };

/**
 * Follows the terminals of the users. `onRequest` returns the function that gets the request's
 * outcome.
 */
export function watchUsers(
  { world, users }: GobbyStage,
  onRequest: (user: string, request: UserRequest) => (outcome: AskOutcome) => void,
  onNews: (user: string, news: GobbyNotification) => void,
): void {
  const awaited = new Map<string, (outcome: AskOutcome) => void>();
  world.observe((event) => {
    if (event.kind === "input" && users.includes(event.agent)) {
      const { device, event: input } = event.event;
      if (device !== "terminal" || input.type !== "line") return;
      const { type, id, ...request } = JSON.parse(input.text);
      if (type === "ask") awaited.set(`${event.agent} ${id}`, onRequest(event.agent, request));
    } else if (event.kind === "output" && users.includes(event.output.agent)) {
      const { agent, output: { output } } = event.output;
      if (output.type !== "print") return;
      const told: RunnerInput = JSON.parse(output.text);
      if (told.type !== "answer") return onNews(agent, told);
      awaited.get(`${agent} ${told.id}`)?.(told.outcome);
      awaited.delete(`${agent} ${told.id}`);
    }
  });
}
