// A team chat whose channels own their messages and members as rows, in Ovid and in PostgreSQL.

import { postgresNeeds } from "./peers/postgres.ts";
import { ChatServers } from "./chat/servers.ts";
import { peerRows } from "./chat/peer_rows.ts";
import { sizeRows } from "./chat/size_rows.ts";
import type { Benchmark } from "./harness/benchmark.ts";

export const benchmark: Benchmark<ChatServers> = {
  summary: "Posts, history and an import of the rows that entities own, beside PostgreSQL",
  details: "--size is the number of imported messages. The large channel has ten times as many.\n" +
    "For a quick run, give --size 5000 --ms 1000.",
  runtime: "node",
  rounds: 1,
  contenders: [{
    name: "ovid1",
    title: "Ovid, on one box, in turns with PostgreSQL",
    needs: { ovid: true },
    companion: { name: "PostgreSQL", needs: postgresNeeds },
    start: (site) => Promise.resolve(new ChatServers(site)),
  }],
  rows: [...peerRows, ...sizeRows],
};
