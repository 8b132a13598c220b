// Where a master's servers run: as processes in real time, or as simulated boxes in virtual time.

import { type Clock, systemClock } from "../transport/clock.ts";
import { dialMaster, type ServerConnection } from "./conversation.ts";
import type { FairClock } from "./fair_clock.ts";
import {
  type LaunchCommand,
  type ProcessOptions,
  RealProcess,
  type ServerProcess,
} from "./process.ts";

/** A machine with a clock, ports and processes. */
export interface ServerPlatform {
  readonly clock: Clock;
  /** @throws {Error} if the command cannot be run. */
  start(command: LaunchCommand, options: ProcessOptions): ServerProcess;
  /** Connects to a master port, of 127.0.0.1 by default; undefined if no server accepts there. */
  dial(port: number, hostname?: string): Promise<ServerConnection | undefined>;
  freePort(): number;
}

export const thisMachine: ServerPlatform = {
  clock: systemClock,
  start: (command, options) => new RealProcess(command, options),
  dial: dialMaster,
  // Another program may take the port before the server does, but the system reuses a port only
  // after it has given out the others.
  freePort() {
    using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
    return listener.addr.port;
  },
};

/** This machine, with a clock that watches its servers. */
export function fairMachine(clock: FairClock): ServerPlatform {
  return {
    ...thisMachine,
    clock,
    start(command, options) {
      const server = new RealProcess(command, options);
      clock.watch(server.pid, command.supervised);
      return server;
    },
    dial: (port, hostname) => dialMaster(port, hostname, clock),
  };
}
