// Ovid's own servers of labs, which `ovid lab` runs as processes, and `ovid grade --simulated` in a
// simulated world.

import { bayouClient, bayouServer } from "../../agents/course/labs/bayou.ts";
import { chainReplica } from "../../agents/course/labs/chain.ts";
import { copsClient, copsServer } from "../../agents/course/labs/cops.ts";
import { paxosChat } from "../../agents/course/labs/paxos_chat.ts";
import { threePhaseCommit } from "../../agents/course/labs/three_phase_commit.ts";
import { quote } from "../../core/text/wording.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { type AgentId, agentId, type BoxId } from "../../core/id.ts";
import type { LabLaunch } from "../../master/script.ts";
import { type PlainAgent, plainGrid } from "../../sim/world/plain_grid.ts";

/** How many servers a script may start. */
const serversMax = 1000;

/**
 * The most replicas of a chain, and the most servers or clients of Bayou. Fixed limits are needed,
 * since these servers are not told how many there are.
 */
const replicasMax = 32;
const bayouMax = 16;

/** The limits for COPS, whose clients are not told how many clusters and clients there are. */
const copsMax = { clusters: 5, partitions: 5, clients: 10 };

/** One server of a lab, in a grid with all the servers that may run beside it. */
export interface LabServer {
  readonly grid: Grid;
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
  readonly agent: AgentId;
  readonly box: BoxId;
  /** The server's arguments, which it gets as the first line of terminal input. */
  readonly args: string;
}

type Member = readonly [id: string, type: string];

interface OwnLab {
  readonly synopsis: string;
  readonly definitions: readonly AgentDefinition[];
  readonly attrs?: PlainAgent["attrs"];
  /** The id and the type of each server that may run beside the one with these arguments. */
  members(args: readonly string[]): readonly Member[];
  /** The id of the server that these arguments start; default: the first argument. */
  idOf?(args: readonly string[]): string | undefined;
}

/** Servers by the names of their labs. */
export type OwnLabs = Readonly<Record<string, OwnLab>>;

const commit: OwnLab = {
  synopsis: "ID N",
  definitions: [threePhaseCommit],
  members: ([, count]) => numbered(Number(count), threePhaseCommit),
};

/** All labs for which Ovid has servers. */
export const ownLabs: OwnLabs = {
  bayou: {
    synopsis: "server|client ID",
    definitions: [bayouServer, bayouClient],
    members: () => [
      ...numbered(bayouMax, bayouServer),
      ...numbered(bayouMax, bayouClient, (index) => `client${index}`),
    ],
    idOf: ([program, id]) => program === "client" ? `client${id}` : id,
  },
  chain: {
    synopsis: "ID",
    definitions: [chainReplica],
    members: () => numbered(replicasMax, chainReplica),
  },
  chat: {
    synopsis: "ID N",
    definitions: [paxosChat],
    members: ([, count]) => numbered(Number(count), paxosChat),
  },
  commit,
  commit2017: { ...commit, attrs: { limitsUrls: true } },
  cops: {
    synopsis: "server ID CLUSTERS PARTITIONS, or client ID CLUSTER PARTITIONS",
    definitions: [copsServer, copsClient],
    members() {
      const { clusters, partitions, clients } = copsMax;
      const serverId = (at: number) => `${1000 * Math.floor(at / partitions) + at % partitions}`;
      return [
        ...numbered(clusters * partitions, copsServer, serverId),
        ...numbered(clients, copsClient, (index) => `${60_000 + index}`),
      ];
    },
    idOf: ([, id]) => id,
  },
};

function numbered(count: number, { type }: AgentDefinition, idOf = (at: number) => `${at}`) {
  const length = Number.isInteger(count) && count <= serversMax ? count : 0;
  return Array.from({ length }, (_, index): Member => [idOf(index), type]);
}

/** The arguments of a server for `ovid lab`, without its port. */
export function ownArgs({ name, program, args }: LabLaunch): string[] {
  return [name, ...program === "process" ? [] : [program], ...args];
}

/**
 * Builds the server that `args` describe, beginning with the lab's name. Boxes get consecutive
 * ports from `basePort`.
 *
 * @throws {SyntaxError} if the lab has no such server.
 */
export function labServer(
  [name = "", ...args]: readonly string[],
  basePort: number,
  labs: OwnLabs = ownLabs,
): LabServer {
  const lab = Object.hasOwn(labs, name) ? labs[name] : undefined;
  if (lab === undefined) {
    throw new SyntaxError(
      `Cannot run a server of lab ${quote(name)}, expected one of ${Object.keys(labs).join(", ")}`,
    );
  }
  const types = new Map(lab.members(args));
  const self = (lab.idOf ? lab.idOf(args) : args[0]) ?? "";
  if (!types.has(self)) {
    throw new SyntaxError(
      `Cannot run server ${quote(args.join(" "))} of lab ${name}, expected ${lab.synopsis}`,
    );
  }
  const ids = [...types.keys()];
  const portMax = 65_536 - ids.length;
  if (basePort > portMax) {
    throw new SyntaxError(
      `Cannot give ${ids.length} servers the ports from ${basePort} on, expected at most ${portMax}`,
    );
  }
  const boxOf = (id: string) => `127.0.0.1:${basePort + ids.indexOf(id)}`;
  const agents = [...types].map(([id, type]): [string, PlainAgent] => [
    id,
    { type, box: boxOf(id), routes: { all: ids }, ...lab.attrs && { attrs: lab.attrs } },
  ]);
  return {
    grid: plainGrid(Object.fromEntries(agents)),
    definitions: new Map(lab.definitions.map((definition) => [definition.type, definition])),
    agent: agentId(self),
    box: boxOf(self) as BoxId,
    args: args.join(" "),
  };
}
