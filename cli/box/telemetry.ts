// Names a process for OpenTelemetry. The runtime reads the name as it starts, so the process
// re-executes itself.

import { selfCommand } from "../shell/self.ts";
import { unlessThrown } from "../../core/error.ts";
import { replaceProcess } from "../../box/isolation/thread.ts";
import { hasTelemetry } from "../../box/telemetry/spans/runtime.ts";
import { systemHas } from "../../box/system.ts";

/**
 * The variable that names the box for which the environment was prepared. Child boxes inherit their
 * parent's variables.
 */
const preparedBoxVariable = "OVID_TELEMETRY_BOX";

/**
 * Names the process, if it exports telemetry. May not return, and must be called before anything is
 * opened.
 *
 * @param box Empty for a process that only starts boxes.
 */
export function nameService(box: string): void {
  // A variable from .env takes effect in the new process.
  const mayExport = hasTelemetry() || Deno.env.has("OTEL_DENO");
  if (!mayExport || Deno.env.get(preparedBoxVariable) === box) return;
  if (!systemHas.exec) return;
  const attributes = (Deno.env.get("OTEL_RESOURCE_ATTRIBUTES") ?? "").split(",").filter((each) =>
    each.trim() !== "" && !each.trim().startsWith("service.instance.id=")
  );
  const isNamed = attributes.some((each) => each.trim().startsWith("service.name="));
  if (!isNamed && !Deno.env.has("OTEL_SERVICE_NAME")) Deno.env.set("OTEL_SERVICE_NAME", "ovid");
  if (box !== "") attributes.push(`service.instance.id=${box}`);
  Deno.env.set("OTEL_RESOURCE_ATTRIBUTES", attributes.join(","));
  // OpenTelemetry's default sampler follows a caller's sampled flag, and Deno's does not.
  if (!Deno.env.get("OTEL_TRACES_SAMPLER")) {
    Deno.env.set("OTEL_TRACES_SAMPLER", "parentbased_always_on");
  }
  Deno.env.set(preparedBoxVariable, box);
  const { command, args } = selfCommand(Deno.args);
  // If the process cannot be replaced, it keeps the runtime's default name.
  unlessThrown(() => replaceProcess([command, ...args]));
}
