// The built-in agents, loaded individually: a box uses few types, and each takes time and memory to load.

import type { AgentDefinition } from "../../core/definitions/define.ts";

type Load = () => Promise<AgentDefinition>;

const loads: Readonly<Record<string, Load>> = {
  chat: async () => (await import("../../agents/course/goovid/chat.ts")).chat,
  dummy: async () => (await import("../../agents/course/goovid/dummy.ts")).dummy,
  gateway: async () => (await import("../../agents/gateway/gateway.ts")).gateway,
  gobby_client: async () => (await import("../../agents/gobby/client/client.ts")).gobbyClient,
  gobby_gateway: async () => (await import("../../agents/gobby/gateway/gateway.ts")).gobbyGateway,
  gobby_server: async () => (await import("../../agents/gobby/server/server.ts")).gobbyServer,
  kvs_client: async () => (await import("../../agents/course/goovid/kvs/client.ts")).kvsClient,
  kvs_replica: async () => (await import("../../agents/course/goovid/kvs/replica.ts")).kvsReplica,
  kvs_tty: async () => (await import("../../agents/course/goovid/kvs/tty.ts")).kvsTty,
  lease_node: async () => (await import("../../agents/lease/node.ts")).leaseNode,
  load_player: async () => (await import("../../agents/load/player.ts")).loadPlayer,
  load_sink: async () => (await import("../../agents/load/sink.ts")).loadSink,
  load_source: async () => (await import("../../agents/load/source.ts")).loadSource,
  paxos_client: async () =>
    (await import("../../agents/course/goovid/paxos_chatroom/client.ts")).paxosClient,
  paxos_controller: async () =>
    (await import("../../agents/course/goovid/paxos_chatroom/controller.ts")).paxosController,
  paxos_member: async () => (await import("../../agents/built_in_replicas.ts")).paxosMember,
  paxos_replica: async () =>
    (await import("../../agents/course/goovid/paxos_chatroom/replica.ts")).paxosReplica,
  vr_client: async () => (await import("../../agents/group/client/client.ts")).vrClient,
  vr_replica: async () => (await import("../../agents/built_in_replicas.ts")).vrReplica,
  vr_tty: async () => (await import("../../agents/group/client/tty.ts")).vrTty,
};

export const builtInTypes: readonly string[] = Object.keys(loads);

/** Loads the built-in types among `types`. */
export async function loadBuiltIns(types: Iterable<string>): Promise<Map<string, AgentDefinition>> {
  const loading = [...new Set(types)].filter((type) => Object.hasOwn(loads, type))
    .flatMap((type) => loads[type]?.().then((definition) => [type, definition] as const) ?? []);
  return new Map(await Promise.all(loading));
}
