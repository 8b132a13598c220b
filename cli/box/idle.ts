// `ovid box --idle`: what a pod of Kubernetes runs once its box has left the grid. A StatefulSet
// keeps that pod, and probes it like the others.

import { validateScraper } from "../../box/telemetry/metrics/port.ts";
import { parseAddress } from "../../transport/address.ts";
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
  const onListen = () => print("This box has left its grid, and runs nothing");
  const place = parseAddress(address);
  await using _server = Deno.serve({ ...place, onListen }, ({ url, headers }) => {
    const request = { path: new URL(url).pathname, headers: Object.fromEntries(headers) };
    const foreign = validateScraper(request, place);
    return foreign === undefined ? new Response("") : new Response(foreign, { status: 403 });
  });
  return await signalled.promise;
}
