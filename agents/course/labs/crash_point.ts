// Crash points: a script tells a server to end when it next sends a certain type of message, perhaps after only some of
// the others have got it.

import type { AgentId } from "../../../core/id.ts";

/** When a server ends. */
export interface CrashPoint {
  /** The type of the message. */
  readonly at: string;
  /** The only servers that still get it; undefined for all. */
  readonly only?: readonly string[];
}

/** The context of a server that can crash; `process` and `terminal` are its devices. */
interface Crashing<M> {
  targets(route: "all"): readonly AgentId[];
  sendTo(agent: AgentId, message: M): void;
  output(device: "process", output: { readonly type: "end" }): void;
  stop(): void;
}

/** A volatile state with a crash point. */
export interface MayCrash {
  crashPoint: CrashPoint | undefined;
}

/** Ends the server. What it has sent still leaves. */
export function crash(ctx: Pick<Crashing<never>, "output" | "stop">): void {
  ctx.output("process", { type: "end" });
  ctx.stop();
}

/** Sends to `servers`, by default to all, and crashes if the script wants that. Returns whether the server goes on. */
export function send<M extends { readonly type: string }>(
  { crashPoint }: MayCrash,
  ctx: Crashing<M>,
  message: M,
  servers: readonly AgentId[] = ctx.targets("all"),
): boolean {
  const strikes = crashPoint?.at === message.type;
  for (const server of servers) {
    if (!strikes || (crashPoint.only?.includes(server) ?? true)) ctx.sendTo(server, message);
  }
  if (strikes) crash(ctx);
  return !strikes;
}
