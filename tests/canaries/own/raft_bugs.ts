// Well-known bugs of Raft, as edits of examples/own_agent/raft.ts. The simulator knows nothing of
// that protocol but its `faults.quorum`.

import type { Edits } from "./planted.ts";

const get = "get: (state, { id, key }, ctx) => take(state, ctx, id, key, null),";
const isBehind = "lastTerm < ownTerm || (lastTerm === ownTerm && last < length)";
const fresh = "entries.findIndex((each, i) => termAt(state, after + i + 1) !== each.term)";
const isCurrent = "!isCurrent(state, ctx, term)";
const answerRead = 'ctx.reply({ type: "found", id, value: state.values.get(key) ?? null })';
const hasCommitted = "termAt(state, state.commit) === state.durable.term";

/** A right Raft whose leader answers reads by itself while it has a lease. Clocks must not jump. */
export const withLease = (leaseMs = 120): Edits => [
  ["commit: z.int(),", "commit: z.int(), at: z.number(),"],
  ["match: z.int().nullable() }", "match: z.int().nullable(), at: z.number().default(0) }"],
  ["commit: state.commit,", "commit: state.commit, at: ctx.now,"],
  ["executed: 0,", "executed: 0, heardAt: 0, leases: new Map(),"],
  ["start: (_state, ctx) => ctx", "start: (state, ctx) => (state.heardAt = ctx.now, ctx)"],
  ["entries, commit }, ctx)", "entries, commit, at }, ctx)"],
  ["if (isLeader) {", "if (isLeader) { state.heardAt = ctx.now;"],
  ['"appended", term, match }', '"appended", term, match, at }'],
  ["{ term, match }, ctx)", "{ term, match, at }, ctx)"],
  ["const held =", `state.leases.set(ctx.from, at + ${leaseMs}); const held =`],
  ["const { length } =", "if (ctx.now < state.heardAt + 140) return; const { length } ="],
  [
    get,
    `get(state, { id, key }, ctx) {
      const leases = [...state.leases.values()].filter((until) => ctx.now < until).length;
      const hasLease = state.role === "leader" && leases >= ctx.targets("peers").length / 2;
      if (hasLease && ${hasCommitted}) ${answerRead};
      else take(state, ctx, id, key, null);
    },`,
  ],
];

export const figure8: Edits = [["if (termAt(state, majority) === term) ", ""]];

export const raftBugs: Record<string, Edits> = {
  "an entry of an earlier term is committed by counting": figure8,
  "a restart forgets the vote": [[
    "start: (_state, ctx) => ctx",
    `start: ({ durable: { term } }, ctx) =>
      (ctx.append({ kind: "term", term, votedFor: null }), ctx)`,
  ]],
  "a heartbeat clears the vote": [[
    "if (isLeader) {",
    `if (isLeader) {
      if (state.durable.votedFor) ctx.append({ kind: "term", term, votedFor: null });`,
  ]],
  "logs are compared by length alone": [[isBehind, "last < length"]],
  "logs are compared by their last term alone": [[isBehind, "lastTerm < ownTerm"]],
  "a vote of an earlier term counts": [[
    `${isCurrent} || state.role !== "candidate"`,
    `(${isCurrent}, state.role !== "candidate")`,
  ]],
  "a late message truncates the log": [[
    fresh,
    "entries.length > 0 || after < state.durable.log.length ? 0 : -1",
  ]],
  "an acknowledgement counts for the whole log": [[
    "state.match.set(ctx.from, Math.max(known, match));",
    "state.match.set(ctx.from, state.durable.log.length);",
  ]],
  "a follower acknowledges its whole log": [[
    "const match = after + entries.length;",
    "const match = state.durable.log.length;",
  ]],
  "the term of the previous entry is not checked": [[
    "termAt(state, after) !== afterTerm",
    "after > state.durable.log.length",
  ]],
  "a deposed leader's entries are accepted": [[
    "const isLeader = isCurrent(state, ctx, term);",
    "const isLeader = isCurrent(state, ctx, term) || true;",
  ]],
  "a repeated write happens twice": [[" && id > (written.get(client) ?? 0)", ""]],
  "a deposed leader answers reads": [[
    get,
    `get(state, { id, key }, ctx) {
      if (state.role === "leader" && ${hasCommitted}) ${answerRead};
      else take(state, ctx, id, key, null);
    },`,
  ]],
};
