// Names a process for OpenTelemetry. The runtime reads the name as it starts, so the process starts again.

import { selfCommand } from "../shell/self.ts";

/** The box that the environment was prepared for: child boxes inherit the variables of their parent. */
const madeFor = "OVID_TELEMETRY_BOX";

const libraries: { readonly [os: string]: string } = {
  linux: "libc.so.6",
  darwin: "libSystem.dylib",
};

/**
 * Names the process, if it exports telemetry. May not return, and must be called before anything is opened.
 *
 * @param box Empty for a process that only starts boxes.
 */
export function nameService(box: string): void {
  if (Deno.env.get("OTEL_DENO") !== "true" || Deno.env.get(madeFor) === box) return;
  const library = libraries[Deno.build.os];
  if (library === undefined) return;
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
  Deno.env.set(madeFor, box);
  replaceProcess(library);
}

function replaceProcess(library: string): void {
  const { command, args } = selfCommand(Deno.args);
  const words = [command, ...args].map((word) => new TextEncoder().encode(`${word}\0`));
  const addresses = words.map((word) => Deno.UnsafePointer.value(Deno.UnsafePointer.of(word)));
  const list = new BigUint64Array([...addresses.map(BigInt), 0n]);
  const [path] = words;
  if (path === undefined) return;
  try {
    const execv = { parameters: ["buffer", "buffer"], result: "i32" } as const;
    // Returns only on failure; then the process keeps the runtime's default name.
    Deno.dlopen(library, { execv }).symbols.execv(path, list);
  } catch {
    // This system does not have the library.
  }
}
