import { assertThrows } from "@std/assert";
import { LeaderLeaseWatch } from "./leases.ts";
import { ScriptedWorld, violated } from "../../../tests/rigs/scripted_world.ts";

/** As in Multi-Paxos, a replica has left a leader if it follows any other. */
const leadership = {
  leads: ({ leader, epoch }, agent) => leader === agent ? { epoch, members: [] } : undefined,
  follows: ({ leader }) => leader,
  hasLeft: (state, { leader }) => state.leader !== leader,
  epochOf: ({ epoch }) => epoch,
};

const replica = (epoch: number, leader: string) => (
  { epoch, leader, grants: new Map(), promisedUntil: 100 }
);

Deno.test("LeaderLeaseWatch holds a replica to its promise while a leader of an earlier epoch goes on", () => {
  const breaksPromise = (rivalEpoch: number) => {
    const states = { r0: replica(2, "r0"), r1: replica(2, "r0"), r2: replica(rivalEpoch, "r2") };
    const watch = new LeaderLeaseWatch(leadership, new ScriptedWorld(states), violated);
    for (const agent of ["r0", "r1", "r2"]) watch.judgeLeaders(agent, 0);
    states.r1.leader = "r3";
    watch.judgeLeaders("r1", 0);
  };
  // This rival has replaced r0.
  breaksPromise(2);
  assertThrows(() => breaksPromise(1), Error, "r1 votes against r0");
});

Deno.test("LeaderLeaseWatch holds no replica to a promise from the epoch before", () => {
  const breaksPromise = (epoch: number) => {
    const states = { r0: replica(2, "r0"), r1: replica(epoch, "r0") };
    const watch = new LeaderLeaseWatch(leadership, new ScriptedWorld(states), violated);
    for (const agent of ["r0", "r1"]) watch.judgeLeaders(agent, 0);
    states.r1 = replica(2, "r2");
    watch.judgeLeaders("r1", 0);
  };
  breaksPromise(1);
  assertThrows(() => breaksPromise(2), Error, "r1 votes against r0");
});
