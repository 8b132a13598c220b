// The agents that come with Ovid. A plugin needs no entry here: a grid finds it by its path or its folder.

import type { AgentDefinition } from "../core/definitions/define.ts";
import { chat } from "./course/goovid/chat.ts";
import { dummy } from "./course/goovid/dummy.ts";
import { gateway } from "./gateway/gateway.ts";
import { gobbyClient } from "./gobby/client/client.ts";
import { gobbyGateway } from "./gobby/gateway/gateway.ts";
import { gobbyServer } from "./gobby/server/server.ts";
import { kvsClient } from "./course/goovid/kvs/client.ts";
import { kvsReplica } from "./course/goovid/kvs/replica.ts";
import { kvsTty } from "./course/goovid/kvs/tty.ts";
import { leaseNode } from "./lease/node.ts";
import { loadPlayer } from "./load/player.ts";
import { loadSink } from "./load/sink.ts";
import { loadSource } from "./load/source.ts";
import { paxosMember, vrReplica } from "./built_in_replicas.ts";
import { paxosClient } from "./course/goovid/paxos_chatroom/client.ts";
import { paxosController } from "./course/goovid/paxos_chatroom/controller.ts";
import { paxosReplica } from "./course/goovid/paxos_chatroom/replica.ts";
import { vrClient } from "./group/client/client.ts";
import { vrTty } from "./group/client/tty.ts";

/** The built-in agents by the names that grids give them. */
export const builtIns: ReadonlyMap<string, AgentDefinition> = new Map(
  [
    chat,
    dummy,
    gateway,
    gobbyClient,
    gobbyGateway,
    gobbyServer,
    kvsClient,
    kvsReplica,
    kvsTty,
    leaseNode,
    loadPlayer,
    loadSink,
    loadSource,
    paxosClient,
    paxosController,
    paxosMember,
    paxosReplica,
    vrClient,
    vrReplica,
    vrTty,
  ].map((definition) => [definition.type, definition]),
);
