// The debugger of this process. A child process that inherited its port through NODE_OPTIONS could not start.

const inspectFlag = /(?<=^|\s)--inspect(?:-brk|-wait)?(?:=\S*)?(?=\s|$)/g;

function nodeOptions(): string {
  const { state } = Deno.permissions.querySync({ name: "env", variable: "NODE_OPTIONS" });
  return state === "granted" ? Deno.env.get("NODE_OPTIONS") ?? "" : "";
}

/** Whether NODE_OPTIONS asks for a debugger. */
export const wantsDebugger = (): boolean => nodeOptions().search(inspectFlag) >= 0;

/**
 * The URL at which a debugger can attach now, however it was enabled. Loads Node's library, which would slow a start.
 */
export function debuggerUrl(): string | undefined {
  const { state } = Deno.permissions.querySync({ name: "sys" });
  return state === "granted" ? process.getBuiltinModule("node:inspector").url() : undefined;
}

/** If this process has a debugger, the environment variables that replace its flag with `flag` for a child process. */
export function childDebugger(flag = ""): Record<string, string> {
  return wantsDebugger() ? { NODE_OPTIONS: nodeOptions().replace(inspectFlag, flag) } : {};
}
