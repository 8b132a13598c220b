// Runs the bundled program under the meter's control, as a box or as an activity process. This folder imports only types
// from the project, since the bundle may be that of another version.

import { connect } from "node:net";
import { createInterface } from "node:readline";
import type { CommitPath } from "../../../core/host/commit.ts";
import { stopClocks } from "./clock.ts";
import { type Gauge, spy, startCounting, startTiming } from "./gauges.ts";
import type { CostReading, ProbeCommand, ProbeSettings } from "./protocol.ts";

const settings: ProbeSettings = JSON.parse(Deno.env.get("OVID_COST") ?? "");
const isBox = Deno.args[0] === "box";
const setClocks = stopClocks();
const firstTick = Promise.withResolvers<void>();
let commitPath: CommitPath | undefined;
let gauge: Gauge | undefined;

async function read(): Promise<CostReading> {
  // What a store writes behind belongs to the operations that caused it.
  await new Promise<void>((done) => commitPath ? commitPath.flushAll(done) : done());
  gauge ??= settings.isTimed ? startTiming(isBox ? "boxes" : "activities") : await startCounting();
  return await gauge.read();
}

async function serveMeter(): Promise<void> {
  const meter = connect({ host: "127.0.0.1", port: settings.meterPort, noDelay: true });
  for await (const line of createInterface(meter)) {
    const command: ProbeCommand = JSON.parse(line);
    if (command.type === "tick") {
      setClocks(command.now, command.wallNow);
      firstTick.resolve();
      meter.write("null\n");
    } else {
      meter.write(`${JSON.stringify(await read())}\n`);
      gauge?.reset();
    }
  }
}

// No process outlives its meter.
serveMeter().catch(console.error).finally(() => Deno.kill(Deno.pid, "SIGKILL"));
await firstTick.promise;
if (isBox) {
  const { prototype } = (await import(settings.commitModule)).CommitPath;
  const endSpy = spy(prototype, "take", (_batch, _result, self: CommitPath) => {
    commitPath = self;
    endSpy();
  });
}
const { main } = await import(settings.mainModule);
// deno-lint-ignore ovid/no-exit -- This file stands in for cli/main.ts.
Deno.exit(await main(Deno.args));
