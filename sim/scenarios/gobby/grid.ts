// The grid of Gobby's scenarios: servers, each with a replica of the group and its client, and
// users.

import { type GobbyLimits, gobbyLimitsOf } from "../../../agents/gobby/machine/limits.ts";
import { makeGobbyClient } from "../../../agents/gobby/client/client.ts";
import { makeGobbyServer } from "../../../agents/gobby/server/server.ts";
import { makeGobbyService } from "../../../agents/gobby/service.ts";
import { type GobbyRules, gobbyRules } from "../../../agents/gobby/rules.ts";
import type { AnyMachine } from "../../../agents/machine/machine.ts";
import { makePaxosMember, makeVrReplica } from "../../../agents/built_in_replicas.ts";
import { type PaxosRules, paxosRules } from "../../../agents/paxos/rules.ts";
import {
  makeVrClient,
  type VrClientRules,
  vrClientRules,
} from "../../../agents/group/client/client.ts";
import { type VrRules, vrRules } from "../../../agents/vr/rules.ts";
import type { Json } from "../../../core/data/data.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { type Lengths, lengths as lengthsDefault } from "../../../core/data/lengths.ts";
import { type PlainAgent, plainGrid } from "../../world/plain_grid.ts";
import { gobbyAsker } from "./script_runner.ts";
import { vrAsker } from "../group/asker.ts";
import type { Quorum } from "../../faults/injector.ts";
import type { Sizes, Stage } from "../../search/scenario.ts";
import { mostOf } from "../../workload/replicated.ts";
import { Group } from "../group/scenario.ts";
import { boxOf, namesOf } from "../suite.ts";
import { PaxosWatch } from "../paxos/judge.ts";
import { VrWatch } from "../vr/judge.ts";

export interface GobbyGridOptions {
  readonly servers: number;
  /** How many of the servers have a replica that is a spare at first; default 0. */
  readonly spares?: number;
  /** How many of the servers are in the configured list of voters for the lease; default all. */
  readonly seated?: number;
  /** Whether there is an administrator that may change the group; default false. */
  readonly hasAdministrator?: boolean;
  readonly clients: number;
  /** The type of the replicas: `vr_replica` or `paxos_member`. */
  readonly engine: string;
  /** Whether this is the grid for the very first start of the group. */
  readonly isFirst: boolean;
  /** Whether the master reads from the replica on its own box; default true. */
  readonly readsLocally?: boolean;
  readonly replica?: { readonly [attr: string]: Json };
  readonly group?: { readonly [attr: string]: Json };
  readonly server?: { readonly [attr: string]: Json };
  readonly client?: { readonly [attr: string]: Json };
}

export function gobbyGrid(options: GobbyGridOptions) {
  const servers = namesOf("s", options.servers);
  const replicas = namesOf("r", options.servers);
  const seated = servers.slice(0, options.seated);
  const founders = replicas.slice(0, options.servers - (options.spares ?? 0));
  const agents: Record<string, PlainAgent> = {};
  const { readsLocally = true } = options;
  for (const [index, server] of servers.entries()) {
    const box = boxOf(server);
    const replica = replicas[index] ?? "";
    agents[server] = {
      type: "gobby_server",
      box,
      attrs: {
        servers: seated.includes(server) ? seated : servers,
        group: `${server}_group`,
        ...readsLocally ? { replica } : {},
        ...options.server,
      },
    };
    agents[`${server}_group`] = {
      type: "vr_client",
      box,
      attrs: { replicas, replica, ...options.group },
    };
    agents[replica] = {
      type: options.engine,
      box,
      attrs: {
        replicas: founders,
        machine: "gobby_service",
        bootstrap: options.isFirst && founders.includes(replica),
        ...options.replica,
      },
    };
  }
  for (const user of namesOf("c", options.clients)) {
    const box = boxOf(user);
    agents[`${user}_client`] = { type: "gobby_client", box, attrs: { servers, ...options.client } };
    agents[user] = { type: "gobby_asker", box, attrs: { client: `${user}_client` } };
  }
  if (options.hasAdministrator === true) {
    const box = boxOf("admin");
    agents.admin_client = { type: "vr_client", box, attrs: { replicas, deadlineMs: 20_000 } };
    agents.admin = { type: "vr_asker", box, attrs: { client: "admin_client" } };
  }
  return plainGrid(agents);
}

/** What a test may break, to check that it is caught; default: nothing. */
export interface GobbyParts {
  readonly rules?: GobbyRules;
  /** Wraps the replicated machine, which was made with `rules` and the limits. */
  readonly service?: (service: AnyMachine) => AnyMachine;
  readonly vr?: VrRules;
  readonly paxos?: PaxosRules;
  readonly group?: VrClientRules;
  /** Wraps the definition of the users' gobby_client. */
  readonly client?: (client: AgentDefinition) => AgentDefinition;
  /** How many voters for the lease one change of the grid adds or removes; default 1. */
  readonly reseated?: number;
  /** The `leaseMs` of the replicas; default: rounds of heartbeats confirm reads. */
  readonly leaseMs?: number;
}

/** The definitions of the agents in a `gobbyGrid`. */
export function gobbyAgents(
  {
    rules = gobbyRules,
    service = (as) => as,
    vr = vrRules,
    paxos = paxosRules,
    group = vrClientRules,
    client = (as) => as,
  }: GobbyParts,
  limits: GobbyLimits,
  lengths: Lengths = lengthsDefault,
): AgentDefinition[] {
  const { answerLength, revisionLength } = gobbyLimitsOf(lengths);
  const fitting = { ...limits, answerLength, revisionLength };
  const machine = service(makeGobbyService({ limits: fitting, rules, lengths }));
  const machines = new Map([[machine.name, machine]]);
  return [
    makeGobbyServer(rules, lengths),
    client(makeGobbyClient(rules, lengths)),
    makeVrReplica({ machines, rules: vr, lengths }),
    makePaxosMember({ machines, rules: paxos, lengths }),
    makeVrClient(group),
    vrAsker,
    gobbyAsker,
  ];
}

/** The sizes that shape the group. The scenario `gobby` explains them. */
type GroupSize = "wide" | "spares" | "engine" | "reconfigurations";

/**
 * The smallest group. A group of one decides in memory, and a crash undoes that, so the judges
 * could not know what really happened.
 */
const membersMin = 2;

/** The boxes of the founders, and how many of them a quorum has. */
export function foundersOf({ wide }: Sizes<"wide">): Quorum {
  return mostOf(namesOf("s", 3 + 2 * wide).map(boxOf));
}

/**
 * Sets up the replica group of a run, and its judge. Each replica or spare is on the box of a
 * server.
 */
export function gobbyGroup(stage: Stage<GroupSize>) {
  const { world, sizes, count } = stage;
  const founders = foundersOf(sizes);
  const servers = namesOf("s", founders.boxes.length + sizes.spares);
  const boxes = new Map(servers.map((server) => [server.replace(/^s/, "r"), boxOf(server)]));
  const Watch = sizes.engine === 0 ? VrWatch : PaxosWatch;
  const { group: judge } = new Watch(stage, boxes);
  const changes = sizes.reconfigurations;
  const group = new Group({ ...stage, judge, boxes, founders, changes, least: membersMin });
  const spares = new Set(servers.slice(founders.boxes.length));
  world.observe((event) => {
    if (event.kind !== "note" || event.note.event !== "gobby.serves") return;
    if (spares.has(event.note.agent ?? "")) count("served by the box of a spare");
  });
  /** Fails unless the members have the same state. */
  function requireEqual(): void {
    const members = group.members();
    judge.requireEqual(members);
    // Founders have incarnation 0 until they lose their disks.
    const isOther = (replica: string) => judge.member(replica)?.durable.incarnation !== 0;
    const first = [...boxes.keys()].slice(0, founders.boxes.length);
    if (first.some((replica) => members.includes(replica) && isOther(replica))) {
      count("taken in again after a lost disk");
    }
  }
  return { group, requireEqual };
}
