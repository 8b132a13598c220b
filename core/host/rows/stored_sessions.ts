// Stores an agent's dedup sessions as rows. Sessions are bounded, so they all stay in memory, and a
// flush writes only their changes. Each answer has its own row, since a session may keep thousands:
//
//   sessions NAME, peers NAME   a session without its answers
//   ~NUMBER                     an answer, with its session and its request's number; these rows
//                               are numbered in the order in which they were first written

import { readJson } from "../../data/json.ts";
import { keysIn, rowKeyOf, sortable, textOfRowKey, valueUnlessLost } from "../../store.ts";
import {
  type AnswerTable,
  type DedupSession,
  findSession,
  type KeptAnswer,
} from "../records/answer_table.ts";
import type { Rows } from "./rows.ts";

type Kind = "sessions" | "peers";
type SessionRow = Omit<DedupSession, "answers"> & { readonly generation: number };
type AnswerRow = readonly [kind: Kind, name: string, number: number, answer: KeptAnswer];

/** The answers of one session that have been written to rows, by request number. */
type Written = Map<number, { readonly rowKey: string; answer: KeptAnswer }>;

export class StoredSessions {
  /** The names of the sessions and peers that have changed since the last flush. */
  readonly changed = { sessions: new Set<string>(), peers: new Set<string>() };
  readonly #rows: Rows;
  readonly #written = { sessions: new Map<string, Written>(), peers: new Map<string, Written>() };
  /**
   * The peers whose session rows were lost to damage. Those rows are never overwritten, so they
   * stay marked as lost.
   */
  readonly #lostPeers = new Set<string>();
  #lastAnswer = 0;

  constructor(rows: Rows) {
    this.#rows = rows;
  }

  /**
   * Reads all sessions into an empty dedup table. `recent` is the number of the recent generation.
   */
  read(table: AnswerTable, recent: number): void {
    for (const rowKey of keysIn(this.#rows, "session")) {
      const text = valueUnlessLost(this.#rows, "session", rowKey);
      if (text === null) {
        // This peer's session is lost. Any of its questions may have taken effect, so all are
        // refused.
        const name = textOfRowKey(rowKey.slice("peers ".length));
        const floor = Number.MAX_SAFE_INTEGER;
        table.peers.set(name, { floor, highest: floor, horizon: 0, answers: new Map() });
        this.#lostPeers.add(name);
        continue;
      }
      const row = readJson(text ?? "");
      if (rowKey.startsWith("~")) {
        const [kind, name, number, answer] = row as AnswerRow;
        findSession(table, [kind, name, number])?.answers.set(number, answer);
        this.#written[kind].getOrInsertComputed(name, () => new Map()).set(number, {
          rowKey,
          answer,
        });
        this.#lastAnswer = Number(rowKey.slice(1));
        continue;
      }
      const { generation, ...session } = row as SessionRow;
      const into = rowKey.startsWith("peers ")
        ? table.peers
        : table.sessions[generation === recent ? "recent" : "older"];
      into.set(textOfRowKey(rowKey.slice(rowKey.indexOf(" ") + 1)), {
        ...session,
        answers: new Map(),
      });
    }
  }

  /** Writes the rows of the sessions in `changed`, and deletes the rows of evicted sessions. */
  write(table: AnswerTable, recent: number): void {
    for (const kind of ["sessions", "peers"] as const) {
      for (const name of this.changed[kind]) {
        if (kind === "peers" && this.#lostPeers.has(name)) continue;
        const { answers, ...session } = findSession(table, [kind, name, 0]) ?? {};
        const generation = kind === "sessions" && !table.sessions.recent.has(name)
          ? recent - 1
          : recent;
        const row = answers === undefined ? null : JSON.stringify({ generation, ...session });
        this.#rows.set("session", rowKeyOf(`${kind} ${name}`), row);
        this.#writeAnswers(kind, name, answers ?? new Map());
      }
      this.changed[kind].clear();
    }
  }

  #writeAnswers(kind: Kind, name: string, answers: DedupSession["answers"]): void {
    const written: Written = this.#written[kind].get(name) ?? new Map();
    for (const [number, { rowKey }] of written) {
      if (answers.has(number)) continue;
      this.#rows.set("session", rowKey, null);
      written.delete(number);
    }
    for (const [number, answer] of answers) {
      const before = written.get(number);
      if (before?.answer === answer) continue;
      const rowKey = before?.rowKey ?? `~${sortable(++this.#lastAnswer)}`;
      this.#rows.set("session", rowKey, JSON.stringify([kind, name, number, answer]));
      written.set(number, { rowKey, answer });
    }
    if (written.size === 0) this.#written[kind].delete(name);
    else this.#written[kind].set(name, written);
  }
}
