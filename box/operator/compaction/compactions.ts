// Serves the clients that compact a box. Several may run at once, and the work of one ends when it leaves.

import { messageOf } from "../../../core/error.ts";
import { type CompactionJob, rewriteFiles, runPasses } from "./phases.ts";
import {
  type CompactionAnswer,
  type CompactionRequest,
  makeRequestSchema,
  type PhaseReport,
} from "./protocol.ts";
import {
  type OperatedBox,
  type OperatorService,
  type OperatorSession,
  validateSettled,
} from "../service.ts";

const progressMs = 1000;

export function compactionService(box: OperatedBox): OperatorService {
  return (send) => validateSettled(box.options().stageDriver) ?? sessionOf(box, send);
}

function sessionOf(box: OperatedBox, send: (answer: CompactionAnswer) => void): OperatorSession {
  const id = crypto.randomUUID();
  const closed = new AbortController();
  const { signal } = closed;
  let isRunning = false;

  async function run({ phase, at, positions }: CompactionRequest): Promise<PhaseReport> {
    const objection = validateSettled(box.options().stageDriver);
    if (objection !== undefined) throw new Error(objection);
    const job: CompactionJob = { ...box, signal, progress: "waiting for its agents" };
    const tell = () => {
      if (signal.aborted) return;
      send({ type: "compact_progress", text: job.progress });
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

  return {
    async hear(message) {
      const { data: request } = makeRequestSchema().safeParse(message);
      if (request === undefined || isRunning) return;
      isRunning = true;
      const report = await run(request).catch((error) => ({
        missed: [messageOf(error)],
        kept: [],
      }));
      isRunning = false;
      if (!signal.aborted) send({ type: "compact_done", ...report });
    },
    close: () => closed.abort(),
  };
}
