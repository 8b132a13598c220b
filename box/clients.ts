// The programs that have linked to a box: whether each is let in, and who gets its mail. Most are guests of its agents.
// Others ask the box itself for its status, a trace or a backup, or apply a change of its grid.

import type { AnyMessage } from "../core/agent.ts";
import { gridTextLengthMax, stewardOn } from "../core/change.ts";
import type { Json } from "../core/data/data.ts";
import { fieldsOf } from "../core/data/record.ts";
import type { Envelope } from "../core/envelope.ts";
import type { Host } from "../core/host/host.ts";
import { type AgentId, agentId } from "../core/id.ts";
import type { Clock } from "../transport/clock.ts";
import { validateBox, validateOperator } from "../transport/identity.ts";
import type { Mesh } from "../transport/mesh.ts";
import type { GuestCaller } from "../transport/mesh_options.ts";
import { Backups } from "./backup.ts";
import type { BoxOptions } from "./box_options.ts";
import { Follower, welcomeFollower } from "./followers.ts";
import { withAgents } from "./grid_status.ts";
import type { Guests } from "./guests.ts";
import { wholeGridOf } from "./regrid.ts";
import type { BoxStatus } from "./status.ts";
import { Tracing } from "./tracing.ts";

/** How long a status waits for the round trips to other boxes. */
const roundTripMsMax = 200;

/** What a program that applies a change may send to a steward. */
const forStewards: readonly string[] = ["ovid.inquire", "ovid.standBy", "ovid.propose"];

/** The parts of a box that serve its clients. */
export interface ClientsParts {
  /** With the grid that the box runs at the time of the call. */
  readonly options: () => BoxOptions;
  readonly host: Host;
  readonly mesh: Mesh;
  readonly guests: Guests;
  readonly clock: Clock;
  readonly status: () => BoxStatus;
  readonly deliver: (envelope: Envelope) => void;
}

/** The clients of one box. */
export class Clients {
  readonly #parts: ClientsParts;
  readonly #tracing: Tracing;
  readonly #backups: Backups;
  readonly #followers = new Map<AgentId, Follower>();
  /** Those that may apply changes. */
  readonly #appliers = new Set<AgentId>();
  /** Starting boxes that ask for the running version, and have proved who they are. */
  readonly #boxes = new Set<AgentId>();

  constructor(parts: ClientsParts) {
    const { options, host, mesh, clock } = parts;
    const { telemetry, journal, grid, stewardship } = options();
    const send = (to: AgentId, message: AnyMessage) => this.#tell(to, message);
    this.#parts = parts;
    this.#tracing = new Tracing({
      queued: (tracer) => mesh.queuedForGuest(tracer),
      send,
      date: () => clock.wallNow(),
      host,
      always: telemetry && ((envelope) => telemetry.mail(envelope)),
      grid,
      watch: (saw) => host.observer = saw,
    });
    this.#backups = new Backups(journal, send, { stewardship, clock });
  }

  /** Lets a client in, and answers it if its hello asks for the status. Returns the reason if it must be refused. */
  admit(to: AgentId, caller: GuestCaller): string | undefined {
    const { options, host, mesh, guests, clock, status } = this.#parts;
    const tell = (message: AnyMessage) => this.#tell(to, message);
    const follower = new Follower(caller.hello, { options, host, now: () => clock.now(), tell });
    const taken = guests.enter(to, (from, message) => {
      follower.guide();
      mesh.sendToGuest(to, { from, to, message });
    }, caller);
    if (taken !== undefined) return taken;
    const problem = this.#admitApplier(to, caller) ?? this.#tracing.admit(to, caller) ??
      this.#backups.admit(to, caller);
    if (problem !== undefined) {
      this.leave(to);
      return problem;
    }
    this.#followers.set(to, follower);
    const { starts, status: wantsStatus, agents } = fieldsOf(caller.hello);
    if (typeof starts === "string" && validateBox(caller, starts) === undefined) {
      this.#boxes.add(to);
    }
    if (wantsStatus !== true) return undefined;
    void mesh.measure(roundTripMsMax).then(() =>
      tell(agents === true ? withAgents(status(), options()) : status())
    );
  }

  #admitApplier(id: AgentId, caller: GuestCaller): string | undefined {
    if (fieldsOf(caller.hello).steward !== true) return undefined;
    const problem = validateOperator(caller);
    if (problem !== undefined) return problem;
    if (this.#parts.options().stewardship === undefined) {
      return "this box was not started from a grid file, so its grid cannot be changed";
    }
    this.#appliers.add(id);
    return undefined;
  }

  /** What the hello to a client that is let in says besides. */
  welcome(hello: Json | undefined): { readonly [key: string]: Json } {
    const options = this.#parts.options();
    const { steward, describes, backup, starts, client } = fieldsOf(hello);
    const { box, grid: { boxes }, stewardship, addressOf = (id) => id } = options;
    const isMember = stewardship?.standsBy === false;
    return {
      ...welcomeFollower(hello, options),
      ...steward === true && { steward, at: addressOf(box) },
      ...steward === true && describes === true && isMember &&
        stewardship.running.version.text.length <= gridTextLengthMax && {
        running: stewardship.running.version,
        addresses: Object.fromEntries(boxes.map((each) => [each, addressOf(each)])),
      },
      ...backup === true && isMember &&
        { boxes, changes: stewardship.progress?.change.number ?? 0 },
      ...typeof starts === "string" && isMember && {
        expects: boxes.some((box) => box === starts),
        ...this.#boxes.has(client as AgentId) && stewardship.answer(starts, hello),
      },
    };
  }

  hear(client: AgentId, envelope: Envelope): void {
    if (this.#backups.hear(client)) return;
    const { options, guests, deliver } = this.#parts;
    if (!this.#appliers.has(client)) return guests.hear(envelope);
    const { box, stewardship } = options();
    const { to, message } = envelope;
    if (to === agentId(box)) stewardship?.hear(message, (answer) => this.#tell(client, answer));
    else if (to === stewardOn(box) && forStewards.includes(message.type)) deliver(envelope);
    else guests.hear(envelope);
  }

  leave(client: AgentId): void {
    this.#parts.guests.leave(client);
    this.#followers.delete(client);
    this.#appliers.delete(client);
    this.#boxes.delete(client);
    this.#tracing.remove(client);
    this.#backups.remove(client);
  }

  /** The box runs another grid now. */
  follow(): void {
    const { options, guests, mesh } = this.#parts;
    for (const client of guests.follow(wholeGridOf(options()))) {
      mesh.dropGuest(client, "an agent has got its name");
    }
    this.#tracing.follow(options().grid);
    for (const follower of this.#followers.values()) follower.follow();
  }

  tick(): void {
    this.#tracing.tick();
  }

  close(): void {
    this.#backups.close();
  }

  /** Sends a message of the box itself to a client. */
  #tell(to: AgentId, message: AnyMessage): void {
    const { mesh, options } = this.#parts;
    mesh.sendToGuest(to, { from: agentId(options().box), to, message });
  }
}
