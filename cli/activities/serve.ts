// The main thread of an activity process. It carries out its box's commands until the box tells it
// to exit, or is gone.

import { Socket } from "node:net";
import {
  type ActivityProgram,
  batching,
  type ChildMessage,
  type ParentMessage,
  pipes,
  unbatching,
} from "../../box/isolation/activity_process/protocol.ts";
import type { BoxLog } from "../../box/box_options.ts";
import { onActivityCode, outsideActivities } from "../../box/devices/strays.ts";
import { messageOf, OvidError, unlessThrown } from "../../core/error.ts";
import { collector } from "../box/collector.ts";
import { surviveActivities } from "../box/uncaught.ts";
import { exitCodes } from "../shell/command.ts";
import { version } from "../shell/self.ts";
import { onStopSignals } from "../shell/signals.ts";
import { AttemptRunner } from "./attempts.ts";
import { ModuleSignals } from "./module_signals.ts";
import { pipeWriter } from "./pipe_writer.ts";
import { Programs } from "./programs.ts";
import { StallReporter, writing } from "./stall_reporter.ts";

/** How long after its start an activity process has usually loaded its modules. */
const startMs = 5000;

/**
 * @param boxVersion The box's version of Ovid. The executable may have been replaced since the box
 * started.
 */
export async function serveActivities(boxVersion: string | undefined): Promise<number> {
  if (boxVersion !== version) {
    throw new Error(
      `Cannot run the activities of a box of Ovid ${boxVersion} with Ovid ${version}; restart the box`,
    );
  }
  // Ignore stop signals: a supervisor may signal all processes of a service, while the box still
  // waits for its attempts.
  onStopSignals(() => {});
  const over = Promise.withResolvers<void>();
  const onBoxGone = () => {
    // With the box gone, this process must kill the programs that activities have started. The
    // modules' own unload listeners run first.
    addEventListener("unload", () => unlessThrown(() => Deno.kill(-Deno.pid, "SIGKILL")));
    over.resolve();
  };
  const stallReporter = new StallReporter();
  const report = await reporter(stallReporter, onBoxGone);
  const logAt = (level: keyof BoxLog) => (text: string) => report({ type: "log", level, text });
  const log = {
    debug: logAt("debug"),
    info: logAt("info"),
    warn: logAt("warn"),
    error: logAt("error"),
  };
  onActivityCode(() => surviveActivities(log));
  await stallReporter.start();
  const signals = new ModuleSignals((signal) => report({ type: "listens", signal }));
  const programs = new Programs(log);
  const attempts = new AttemptRunner({ stallReporter, log, report });
  const take = unbatching((command: ParentMessage) => {
    switch (command.type) {
      case "start":
        return void attempts.run(command, programs.get(command.program));
      case "reply":
        return attempts.get(command.ticket)?.takeReply(command.reply);
      case "abort":
        return attempts.abort(command.ticket, command.why);
      case "signal":
        return signals.raise(command.signal);
      case "exit":
        return void signals.stop(command.signal).then(over.resolve);
      case "load":
        return void load(programs, command.program).then(report);
    }
  });
  new Socket({ fd: pipes.commands })
    .on("data", (bytes: Uint8Array) => outsideActivities(() => take(bytes)))
    .on("error", onBoxGone)
    .on("close", onBoxGone);
  // An idle process would never collect the garbage left from its start.
  setTimeout(collector.collectAll, startMs);
  await over.promise;
  return exitCodes.fine;
}

/** Reports are written synchronously, since the next activity may block or end the process. */
async function reporter(
  stallReporter: StallReporter,
  broken: () => void,
): Promise<(report: ChildMessage) => void> {
  const write = await pipeWriter(pipes.reports);
  return batching((line) => {
    stallReporter.runs(writing);
    try {
      write(line);
    } catch {
      broken();
    }
    stallReporter.runs(0n);
  });
}

async function load(programs: Programs, program: ActivityProgram): Promise<ChildMessage> {
  try {
    await programs.load(program);
    return { type: "loaded", program: program.id };
  } catch (error) {
    const code = error instanceof OvidError ? error.code : "start.failed";
    return { type: "loaded", program: program.id, error: { code, message: messageOf(error) } };
  }
}
