// The subject `kvs` of `ovid explore`: a small grid of the key-value store, and its judge.

import type { Subject } from "../../explore/explore.ts";
import { kvsAgents, kvsGrid } from "./scenario.ts";

/**
 * The subject `kvs`: one put at a store that crashes. It is executed at most once, and is durable
 * when it is answered.
 */
export const kvsSubject: Subject<number> = {
  name: "kvs",
  doc: "One durable store and one client, one put, one crash of either",
  grid: kvsGrid([{ tty: "tty", client: "client", box: "client", id: "id1" }]),
  definitions: kvsAgents,
  victims: ["client", "store"],
  lines: [["tty", "put key value"]],
  bounds: { losses: 1, timers: 3, crashes: 1, depth: 100, states: 1_000_000 },
  seen: 0,
  judge(seen, { appends, outputs }, violated) {
    const puts = seen + appends.filter(({ agent }) => agent === "store").length;
    if (puts > 1) violated("the put was executed twice");
    const isAnswered = outputs.some(({ output }) => JSON.stringify(output).includes('"ok"'));
    if (isAnswered && puts === 0) violated("the put was answered, and is not on disk");
    return puts;
  },
};
