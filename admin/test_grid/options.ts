// The options and the result of `startGrid`.

import type { AgentClient, AgentClientOptions } from "../../client/agent_client.ts";
import type { Protocol } from "../../core/contract/agent.ts";

/** How to start a grid for a test. */
export interface StartGridOptions {
  /** Further environment variables of the boxes. They go before those of this process, and those of `.env`. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** Gets each line that a box prints, after its name. */
  readonly log?: ((line: string) => void) | undefined;
  /** How long a start or a restart may take; default 60 s. */
  readonly deadlineMs?: number | undefined;
  /** The command `ovid`, with any first arguments. Default: that of this library, or else the one on the path. */
  readonly command?: readonly string[] | undefined;
}

/** A grid that {@linkcode startGrid} has started. `await using` stops it. */
export interface TestGrid extends AsyncDisposable {
  /** The names of its boxes, which are their addresses in the grid file. */
  readonly boxes: readonly string[];
  /** The temporary folder with their data. */
  readonly folder: string;
  /** Where a box listens. */
  address(box: string): string;
  /** The URL of a gateway, such as `http://127.0.0.1:40123`; by default, of the first. */
  url(gateway?: string): string;
  /** A new client of an agent. It is closed with the grid. */
  client<A extends Protocol | { readonly type: string; readonly protocol: Protocol } = Protocol>(
    agent: string,
    options?: Omit<AgentClientOptions, "agent" | "boxes">,
  ): AgentClient<A>;
  /** Ends a box, and waits for that. The default is a crash; SIGTERM stops it gracefully. */
  kill(box: string, signal?: "SIGKILL" | "SIGTERM"): Promise<void>;
  /** Kills a box if it runs, starts it with its data and its ports, and waits until it is ready. */
  restart(box: string): Promise<void>;
  /** Closes the clients, ends the boxes, and deletes their data. */
  stop(): Promise<void>;
}
