// Ovid's own servers of labs, which `ovid lab` runs as processes, and `ovid grade --simulated` in a simulated world.

import { bayouClient, bayouServer } from "../../agents/course/labs/bayou.ts";
import { chainReplica } from "../../agents/course/labs/chain.ts";
import { copsClient, copsServer } from "../../agents/course/labs/cops.ts";
import { paxosChat } from "../../agents/course/labs/paxos_chat.ts";
import { threePhaseCommit } from "../../agents/course/labs/three_phase_commit.ts";
import { quote } from "../../core/config/wording.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { type AgentId, agentId, type BoxId } from "../../core/id.ts";
import type { LabLaunch } from "../../master/script.ts";
import { type PlainAgent, plainGrid } from "../../sim/world/plain_grid.ts";

/** How many servers a script may start. */
const serversMax = 1000;

/** How many replicas a chain may have, and how many servers and clients a Bayou, since they do not know the number. */
const replicasMax = 32;
const bayouMax = 16;

/** The clusters, partitions and clients of a COPS, which a client does not know. */
const copsMax = { clusters: 5, partitions: 5, clients: 10 };

/** One server, and all that may run beside it. */
export interface LabServer {
  readonly grid: Grid;
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
  readonly agent: AgentId;
  readonly box: BoxId;
  /** Its arguments, the first line at its terminal. */
  readonly args: string;
}

interface OwnLab {
  readonly synopsis: string;
  readonly definitions: readonly AgentDefinition[];
  readonly attrs?: PlainAgent["attrs"];
  /** The type of each server that may run, by its id, and the id of the one that these arguments start. */
  members(args: readonly string[]): { readonly types: ReadonlyMap<string, string>; self: string };
}

/** Servers by the names of their labs. */
export type OwnLabs = Readonly<Record<string, OwnLab>>;

const commit: OwnLab = {
  synopsis: "ID N",
  definitions: [threePhaseCommit],
  members: ([id = "", count = ""]) => ({
    types: numbered(Number(count), threePhaseCommit),
    self: id,
  }),
};

/** All labs for which Ovid has servers. */
export const ownLabs: OwnLabs = {
  bayou: {
    synopsis: "server|client ID",
    definitions: [bayouServer, bayouClient],
    members: ([program, id = ""]) => ({
      types: new Map([
        ...numbered(bayouMax, bayouServer),
        ...numbered(bayouMax, bayouClient, "client"),
      ]),
      self: program === "client" ? `client${id}` : id,
    }),
  },
  chain: {
    synopsis: "ID",
    definitions: [chainReplica],
    members: ([id = ""]) => ({ types: numbered(replicasMax, chainReplica), self: id }),
  },
  chat: {
    synopsis: "ID N",
    definitions: [paxosChat],
    members: ([id = "", count = ""]) => ({ types: numbered(Number(count), paxosChat), self: id }),
  },
  commit,
  commit2017: { ...commit, attrs: { limitsUrls: true } },
  cops: {
    synopsis: "server ID CLUSTERS PARTITIONS, or client ID CLUSTER PARTITIONS",
    definitions: [copsServer, copsClient],
    members: ([, id = ""]) => {
      const servers = Array.from(
        Array(copsMax.clusters * copsMax.partitions),
        (_, index) => 1000 * Math.floor(index / copsMax.partitions) + index % copsMax.partitions,
      );
      const clients = Array.from(Array(copsMax.clients), (_, index) => 60_000 + index);
      return {
        types: new Map([
          ...servers.map((server) => [String(server), copsServer.type] as const),
          ...clients.map((client) => [String(client), copsClient.type] as const),
        ]),
        self: id,
      };
    },
  },
};

function numbered(count: number, { type }: AgentDefinition, prefix = ""): Map<string, string> {
  const ids = Number.isInteger(count) && count > 0 && count <= serversMax
    ? Array(count).keys()
    : [];
  return new Map(Array.from(ids, (id) => [`${prefix}${id}`, type]));
}

/** The arguments of a server for `ovid lab`, without its port. */
export function ownArgs({ name, program, args }: LabLaunch): string[] {
  return [name, ...program === "process" ? [] : [program], ...args];
}

/**
 * The server that `args` start, the name of its lab first. Boxes have the ports from `basePort` on.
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
  const { types, self } = lab.members(args);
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
