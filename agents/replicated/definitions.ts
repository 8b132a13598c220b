// A replicated agent (one with `boxes`) is expanded into several internal agents, its parts. This
// file derives their definitions from the agent's own: `./counter.ts` becomes the executor
// `./counter.ts#actor`, the proxy `./counter.ts#door`, and the replica `./counter.ts#vr` or
// `./counter.ts#paxos`.

import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { AgentId } from "../../core/id.ts";
import { consensusOfType, groupOf, partType, roleOf, wholeType } from "../../core/grid/parts.ts";
import { definePaxosMember } from "../paxos/member.ts";
import { reconfigurer } from "../reconfigurer/reconfigurer.ts";
import { defineVrReplica } from "../vr/replica.ts";
import { executorOf } from "./executor/executor.ts";
import { proxyOf, type ProxyRules } from "./proxy/proxy.ts";
import { formerDataOf } from "./former.ts";
import { exporterFor, importerFor } from "./handover/single_box.ts";
import { journalOf } from "./log/journal.ts";
import type { ExecutorRules } from "./rules.ts";
import { storedJournalOf } from "./log/stored_journal.ts";
import { withSystem } from "../../core/contract/own_parts.ts";

/**
 * Returns `definitions` plus a definition for each type of part (proxy, executor, replica and so
 * on) that the grid uses.
 */
export function withParts(
  definitions: ReadonlyMap<string, AgentDefinition>,
  grid: Grid,
  rules?: ExecutorRules & ProxyRules,
): ReadonlyMap<string, AgentDefinition> {
  const all = new Map(definitions);
  for (const { type } of grid.agents.values()) {
    const inner = definitions.get(wholeType(type));
    const part = roleOf(type);
    if (part === undefined || inner === undefined || all.has(type)) continue;
    if (part === "proxy") all.set(type, proxyOf(inner, rules));
    else if (part === "former") all.set(type, formerDataOf(inner));
    else if (part === "exporter") all.set(type, exporterFor(inner, grid));
    else if (part === "importer") all.set(type, importerFor(inner, grid, rules));
    else if (part === "reconfigurer") all.set(type, reconfigurer);
    else if (part === "executor") all.set(type, executorOf(inner, grid, definitions, rules));
    else {
      const make = consensusOfType(type) === "vr" ? defineVrReplica : definePaxosMember;
      const executors = [...grid.agents.values()]
        .filter((entry) => entry.type === partType(wholeType(type), "executor"));
      const journal = journalOf(inner, rules, executors.map(({ attrs }) => attrs["agent"]));
      const isKeyed = inner.derived?.entity !== undefined;
      const replica = make({
        machines: new Map([["journal", isKeyed ? storedJournalOf(journal, rules) : journal]]),
      });
      const agentOf = (replica: AgentId) => ({
        definition: inner,
        attrs: executors.find(({ id }) => groupOf(id) === groupOf(replica))?.attrs["agent"] ?? {},
      });
      all.set(type, Object.freeze({ ...replica, ...withSystem(replica, { replicaOf: agentOf }) }));
    }
  }
  return all;
}
