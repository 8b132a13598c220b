// The debugger that NODE_OPTIONS asks for. A child process that inherited its port could not start.

const inspectFlag = /(?<=^|\s)--inspect(?:-brk|-wait)?(?:=\S*)?(?=\s|$)/g;

function nodeOptions(): string {
  const { state } = Deno.permissions.querySync({ name: "env", variable: "NODE_OPTIONS" });
  return state === "granted" ? Deno.env.get("NODE_OPTIONS") ?? "" : "";
}

const isDebugged = (): boolean => nodeOptions().search(inspectFlag) >= 0;

/** Where a debugger can attach to this process; undefined if none was asked for. */
export function debuggerUrl(): string | undefined {
  return isDebugged() ? process.getBuiltinModule("node:inspector").url() : undefined;
}

/** The variables that give a child process a debugger on a free port, or none, if this process has one. */
export function childDebugger(kind: "own" | "none"): Record<string, string> {
  const flag = kind === "own" ? "--inspect=127.0.0.1:0" : "";
  return isDebugged() ? { NODE_OPTIONS: nodeOptions().replace(inspectFlag, flag) } : {};
}
