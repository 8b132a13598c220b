// Serves the clients that compact a box. Several may run at once, and the work of one ends when it leaves.

import { fieldsOf } from "../../../core/data/record.ts";
import { messageOf } from "../../../core/error.ts";
import type { AgentId } from "../../../core/id.ts";
import { validateOperator } from "../../../transport/identity.ts";
import type { ClientCaller } from "../../../transport/mesh/mesh_options.ts";
import { type CompactedBox, type Job, rewriteFiles, runPasses } from "./phases.ts";
import { type CompactionAnswer, type CompactionRequest, makeRequestSchema } from "./protocol.ts";

const progressMs = 1000;

export class Compactions {
  readonly #box: CompactedBox;
  readonly #send: (client: AgentId, answer: CompactionAnswer) => void;
  /** By client: what stops its running phase, if it has one. */
  readonly #clients = new Map<AgentId, { stop?: AbortController }>();

  constructor(box: CompactedBox, send: (client: AgentId, answer: CompactionAnswer) => void) {
    this.#box = box;
    this.#send = send;
  }

  /** Takes a client whose hello says `compact`. Returns the reason if it must be refused. */
  admit(id: AgentId, caller: ClientCaller): string | undefined {
    if (fieldsOf(caller.hello).compact !== true) return undefined;
    const problem = validateOperator(caller) ?? this.#objection();
    if (problem === undefined) this.#clients.set(id, {});
    return problem;
  }

  /** Takes mail of a client. Returns whether that client compacts. */
  hear(id: AgentId, message: unknown): boolean {
    const client = this.#clients.get(id);
    if (client === undefined) return false;
    const { data: request } = makeRequestSchema().safeParse(message);
    if (request === undefined || client.stop !== undefined) return true;
    const { signal } = client.stop = new AbortController();
    void this.#run(id, request, signal).catch((error) => ({ missed: [messageOf(error)], kept: [] }))
      .then((report) => {
        delete client.stop;
        if (!signal.aborted) this.#send(id, { type: "compact_done", ...report });
      });
    return true;
  }

  remove(id: AgentId): void {
    this.#clients.get(id)?.stop?.abort();
    this.#clients.delete(id);
  }

  close(): void {
    for (const id of this.#clients.keys()) this.remove(id);
  }

  /** During a change, data are on their way to files that the compaction may have passed. */
  #objection(): string | undefined {
    const { stageDriver } = this.#box.options();
    if (stageDriver?.standsBy) return "it stands by, and is not a part of the grid yet";
    if (!stageDriver?.isChanging) return undefined;
    return "a change of the grid is under way; try again when it is finished";
  }

  async #run(id: AgentId, { phase, at, positions }: CompactionRequest, signal: AbortSignal) {
    const objection = this.#objection();
    if (objection !== undefined) throw new Error(objection);
    const job: Job = { ...this.#box, signal, progress: "waiting for its agents" };
    const tell = () => {
      if (signal.aborted) return;
      this.#send(id, { type: "compact_progress", text: job.progress });
      timer = job.clock.startTimer(progressMs, tell);
    };
    let timer = job.clock.startTimer(progressMs, tell);
    try {
      if (phase === "rewrite") return await rewriteFiles(job);
      return await runPasses(job, { id, phase, at, positions: new Map(positions) });
    } finally {
      timer.stop();
    }
  }
}
