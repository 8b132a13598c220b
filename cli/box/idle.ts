// `ovid box --idle`: what a pod of Kubernetes runs once its box has left the grid. A StatefulSet
// keeps that pod, and probes it like the others.

import { serveProbes } from "../../box/telemetry/metrics/probes.ts";
import { type ParsedArguments, UsageError } from "../shell/command.ts";
import { print } from "../shell/output.ts";
import { onStopSignals } from "../shell/signals.ts";
import { readMetricsAddress } from "./metrics_flag.ts";

/** Passes every probe, and has no metrics. Returns the exit code once a signal has come. */
export async function runIdle(call: ParsedArguments): Promise<number> {
  const address = readMetricsAddress(call);
  if (address === undefined || call.operands.length > 0) {
    throw new UsageError("Cannot use --idle like this, expected ovid box --idle --metrics PORT");
  }
  const signalled = Promise.withResolvers<number>();
  using _signals = onStopSignals(signalled.resolve);
  await using _probes = serveProbes(address, true);
  print("This box has left its grid, and runs nothing");
  return await signalled.promise;
}
