// The canaries of all built-in protocols.

import type { Canary } from "./canary.ts";
import { gobbyCanaries } from "./gobby.ts";
import { kvsCanaries } from "./kvs.ts";
import { leaseCanaries } from "./lease.ts";
import { paxosCanaries } from "./paxos.ts";
import { paxosChatroomCanaries } from "./paxos_chatroom.ts";
import { vrCanaries } from "./vr.ts";

/** By the name of the protocol's scenario. */
export const canariesByProtocol: ReadonlyMap<string, readonly Canary[]> = new Map([
  ["gobby", gobbyCanaries],
  ["kvs", kvsCanaries],
  ["lease", leaseCanaries],
  ["paxos", paxosCanaries],
  ["paxos_chatroom", paxosChatroomCanaries],
  ["vr", vrCanaries],
]);
