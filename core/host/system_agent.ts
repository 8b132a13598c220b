// The one seam between the host and Ovid's own agents. Such an agent declares what the host must know
// of it (`SystemParts`), and reaches the host through `ctx.system`. The compiler checks both against
// the agent's state, so the host needs neither its type's name nor the names of its fields.

import type {
  Agent,
  AgentStatus,
  Done,
  Durable,
  HandlerContext,
  Nothing,
  Protocol,
  Received,
  StartReason,
  State,
} from "../contract/agent.ts";
import type { AgentDefinition, SystemParts } from "../contract/definition.ts";
import type { DeviceEvents, DeviceName } from "../contract/devices.ts";
import { withSystem } from "../contract/own_parts.ts";
import { finishDefinition } from "../definitions/define.ts";
import type { SystemAccess } from "./handlers/system_access.ts";
import type { Host } from "./host.ts";

/** The context of a system agent's handlers. `C` is the part that a user's agent would have too. */
export type SystemContext<C = unknown> = C & { readonly system: SystemAccess };

/** The context for the given attrs, protocol, routes, timers, record and devices. */
type ContextFor<
  A,
  P extends Protocol,
  R extends string,
  T extends string,
  Rec,
  Dev extends DeviceName,
> = SystemContext<
  HandlerContext<A, P, R, T, Rec, Dev, Nothing, Nothing, Nothing, never, never, never>
>;

/** The options of {@linkcode Agent} that a system agent has, other than its handlers. */
type SharedOption =
  | "type"
  | "version"
  | "doc"
  | "attrs"
  | "protocol"
  | "ports"
  | "routes"
  | "timers"
  | "early"
  | "fromClients"
  | "replica"
  | "record"
  | "devices"
  | "durable"
  | "apply"
  | "init"
  | "prepare"
  | "check"
  | "upgrade";

/** The handlers of {@linkcode Agent}, for the state `S` and the context `C`. */
interface Handlers<
  S,
  C,
  P extends Protocol,
  In extends keyof P & string,
  T extends string,
  Dev extends DeviceName,
> {
  start?(state: S, ctx: C, why: StartReason): Done;
  readonly on: { readonly [K in In]: (state: S, message: Received<P, K>, ctx: C) => Done };
  readonly onTimer?: { readonly [K in T]: (state: S, ctx: C, key: string | undefined) => Done };
  readonly onDevice?: { readonly [K in Dev]?: (state: S, event: DeviceEvents[K], ctx: C) => Done };
  onStop?(state: S, ctx: C): Done;
  status?(state: S, ctx: C): AgentStatus;
}

/**
 * Like `defineAgent`, for one of Ovid's own agents.
 *
 * @throws {TypeError} if the definition contradicts itself.
 */
export function defineSystemAgent<
  A = Nothing,
  D = unknown,
  V extends object = Nothing,
  P extends Protocol = Protocol,
  In extends keyof P & string = keyof P & string,
  const R extends string = never,
  const T extends string = never,
  Rec = never,
  const Dev extends DeviceName = never,
  F = never,
>(
  agent:
    & Pick<
      Agent<A, D, V, P, In, R, T, Rec, Dev, Nothing, Nothing, Nothing, Nothing, never, never, F>,
      SharedOption
    >
    & Handlers<State<Durable<D, F>, V>, ContextFor<A, P, R, T, Rec, Dev>, P, In, T, Dev>,
  system: NoInfer<
    SystemParts<State<Durable<D, F>, V>, ContextFor<A, P, R, T, Rec, Dev>, A, T, Host>
  >,
): AgentDefinition<State<Durable<D, F>, V>, P> {
  const definition = finishDefinition({ ...agent, ...withSystem({}, system as SystemParts) });
  return definition as AgentDefinition<State<Durable<D, F>, V>, P>;
}
