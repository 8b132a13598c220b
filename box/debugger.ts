// The debugger of this process. A child process that inherited its port through NODE_OPTIONS could not start.

const inspectFlag = /(?<=^|\s)--inspect(?:-brk|-wait)?(?:=\S*)?(?=\s|$)/g;

function nodeOptions(): string {
  const { state } = Deno.permissions.querySync({ name: "env", variable: "NODE_OPTIONS" });
  return state === "granted" ? Deno.env.get("NODE_OPTIONS") ?? "" : "";
}

/** Whether NODE_OPTIONS asks for a debugger. */
export const wantsDebugger = (): boolean => nodeOptions().search(inspectFlag) >= 0;

/** Where a debugger can attach now, however it was turned on. This loads Node's library, which would slow a box's start. */
export function debuggerUrl(): string | undefined {
  const { state } = Deno.permissions.querySync({ name: "sys" });
  return state === "granted" ? process.getBuiltinModule("node:inspector").url() : undefined;
}

/** The variables that give a child process another debugger's flag, or none, if this process has a debugger. */
export function childDebugger(flag = ""): Record<string, string> {
  return wantsDebugger() ? { NODE_OPTIONS: nodeOptions().replace(inspectFlag, flag) } : {};
}
