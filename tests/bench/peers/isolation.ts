// The benchmark runs in a network namespace with only loopback, where the system allows that. Restate needs one: even
// without telemetry, its server calls GitHub at each start.

/** Whether this process can reach no other machine. */
export const isIsolated = (): boolean =>
  Deno.networkInterfaces().every(({ name }) => name === "lo");

/** The arguments of `unshare`, with further flags, that run the command after them in such a namespace. */
export function unshareArguments(...flags: string[]): string[] {
  return ["--net", ...flags, "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
}

const inNamespace = unshareArguments("--map-root-user");

/** Runs this program again in such a namespace, and returns its exit code; undefined if it is in one, or none can be made. */
export async function runIsolated(): Promise<number | undefined> {
  if (isIsolated()) return undefined;
  try {
    const { success } = await new Deno.Command("unshare", { args: [...inNamespace, "true"] })
      .output();
    if (!success) return undefined;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw error;
  }
  const args = [...inNamespace, Deno.execPath(), "run", "-A", Deno.mainModule, ...Deno.args];
  return (await new Deno.Command("unshare", { args }).spawn().status).code;
}
