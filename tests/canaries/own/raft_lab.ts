// Submissions to examples/raft_lab, as edits of its solution: wrong ones, and other right ones.

import { assertEquals } from "@std/assert";
import { projectPath } from "../../e2e/shared/support.ts";
import type { Edits } from "./planted.ts";

export function editedSolution(edits: Edits): string {
  let source = Deno.readTextFileSync(projectPath("examples/raft_lab/solution/raft.ts"));
  for (const [text, replacement] of edits) {
    assertEquals(source.split(text).length, 2, `raft.ts has ${text} once`);
    source = source.replace(text, replacement);
  }
  return source;
}

const isUpToDate = "lastLogTerm === ownTerm ? lastLogIndex >= log.length : lastLogTerm > ownTerm";
const isMismatch = "if (termAt(state, prevLogIndex) !== prevLogTerm) {";
const isOldTerm = " || term !== state.durable.currentTerm";
const isOldEntry = "termAt(state, index) !== state.durable.currentTerm";
const lacksCommit = "termAt(state, state.commitIndex) !== state.durable.currentTerm";
const keepRead = "state.reads.push({ read, round: ++state.round });";
const followCommit = "Math.max(state.commitIndex, Math.min(leaderCommit, index))";

/** Right by itself. The leader then resends entries from well before the first conflict. */
const backUpToCommit = ["Math.min(log.length, prevLogIndex - 1)", "state.commitIndex"] as const;

/** By the stage that must catch them: each bug with the failure that its author is shown. */
export const labBugs: Record<string, Record<string, readonly [RegExp, ...Edits]>> = {
  "1_election": {
    "a vote is not stored": [/stored votes/, [
      'ctx.append({ kind: "term", term, votedFor: ctx.from });',
      "state.voted = term;",
    ], ["&& isUpToDate", "&& isUpToDate && state.voted !== term"]],
    "a server votes twice in a term": [/takes back its vote/, [
      " && (votedFor ?? ctx.from) === ctx.from",
      "",
    ]],
    "a heartbeat clears the vote": [/takes back its vote/, [
      isMismatch,
      `ctx.append({ kind: "term", term, votedFor: null }); ${isMismatch}`,
    ]],
    "a vote of an earlier term counts": [/stored votes/, [
      `"candidate"${isOldTerm}`,
      '"candidate"',
    ]],
    "the leader sends no heartbeats": [/stable_leader/, [
      'ctx.setTimer("heartbeat", heartbeatMs);',
      "",
    ]],
  },
  "2_replication": {
    "a minority commits": [/is on only/, ["Math.floor(values.length / 2)", "1"]],
    "followers never commit": [/no majority has commitIndex/, [followCommit, "0"]],
  },
  "3_recovery": {
    "logs are compared by length alone": [/whose log ends/, [
      isUpToDate,
      "lastLogIndex >= log.length",
    ]],
    "logs are compared by their last term alone": [/whose log ends/, [
      isUpToDate,
      "lastLogTerm >= ownTerm",
    ]],
    "the term of the previous entry is not checked": [/differs from/, [
      isMismatch,
      "if (prevLogIndex > log.length) {",
    ]],
    "an entry of an earlier term is committed by counting": [/by counting/, [isOldEntry, "false"]],
    "a deposed leader's entries are accepted": [/the leader of term/, [
      "if (term < currentTerm)",
      "if (false)",
    ]],
    "a late message truncates the log": [/removes entry/, [
      "if (fresh >= 0) {",
      "{ const fresh = 0;",
    ]],
    "a follower commits entries that it has not compared": [/commits entry/, [
      "Math.min(leaderCommit, index)",
      "Math.min(leaderCommit, log.length)",
    ], backUpToCommit],
    "an acknowledgement counts for the whole log": [/has matchIndex/, [
      "success ? index",
      "success ? state.durable.log.length",
    ]],
    "an acknowledgement of an earlier term counts": [/has matchIndex/, [
      `"leader"${isOldTerm}`,
      '"leader"',
    ]],
    "a new leader keeps its old match indexes": [/has matchIndex/, [
      "set(peer, 0)",
      "set(peer, state.matchIndex.get(peer) ?? 0)",
    ]],
  },
  "4_reads": {
    "a read does not wait for a commit in the term": [/before it has committed/, [
      lacksCommit,
      "false",
    ]],
    "an old acknowledgement confirms a read": [/no majority has confirmed/, [
      "Math.max(follower.round, round)",
      "state.round",
    ]],
    "a leader answers reads by itself": [/no majority has confirmed/, [
      keepRead,
      `if (!(${lacksCommit})) return answerRead(state, read, ctx);`,
    ]],
    "each read appends an entry": [/appends an entry for a read/, [
      keepRead,
      `${keepRead} return propose(state, null, ctx);`,
    ]],
  },
};

/** Right solutions that make other choices. No invariant may fail them. */
export const labVariants: Record<string, Edits> = {
  "a no-op only for reads, early truncation, and commits of what all servers hold": [
    backUpToCommit,
    ["propose(state, null, ctx);", "broadcast(state, ctx);"],
    [keepRead, `${keepRead} if (${lacksCommit}) return propose(state, null, ctx);`],
    [
      isMismatch,
      `${isMismatch}
      if (prevLogIndex <= log.length) {
        ctx.append({ kind: "log", after: prevLogIndex - 1, entries: [] });
      }`,
    ],
    [isOldEntry, `${isOldEntry} && Math.min(...state.matchIndex.values()) < index`],
  ],
  "slow timers, single entries, and a vote for the known leader": [
    ["[150, 300]", "[400, 800]"],
    ["heartbeatMs = 50", "heartbeatMs = 100"],
    ["prevLogIndex + entriesMax", "prevLogIndex + 1"],
    ["Math.min(log.length, prevLogIndex - 1)", "prevLogIndex - 1"],
    [keepRead, `${keepRead} return;`],
    [
      followCommit,
      "leaderCommit > state.commitIndex ? Math.min(leaderCommit, index) : state.commitIndex",
    ],
    [isMismatch, `ctx.append({ kind: "term", term, votedFor: ctx.from }); ${isMismatch}`],
  ],
};
