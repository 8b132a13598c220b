// A box: a host driven in real time, its links to the other boxes of the grid, its membership in the chatroom, and a
// port for its masters.

import { type AnyMessage, stopMsMax } from "../core/agent.ts";
import { fieldsOf } from "../core/data/record.ts";
import type { AgentDefinition } from "../core/define.ts";
import { agentsOf, byPresentNames } from "../core/grid.ts";
import type { Envelope, Fault, Input, Note, Outgoing } from "../core/envelope.ts";
import type { DeviceEvent } from "../core/devices.ts";
import { messageOf } from "../core/error.ts";
import { Host } from "../core/host/host.ts";
import { type AgentId, agentId, type BoxId } from "../core/id.ts";
import { type Answer, Membership } from "../core/membership.ts";
import { deriveSeed, seededRandom } from "../core/random.ts";
import { Backlog } from "../transport/backlog.ts";
import { validateRight } from "../transport/identity.ts";
import { Mesh } from "../transport/mesh.ts";
import type { GuestCaller } from "../transport/mesh_options.ts";
import { tcp } from "../transport/tcp.ts";
import { pause } from "../transport/pause.ts";
import { startTimer, stopTimer, type Timer } from "../transport/timer.ts";
import type { Transport } from "../transport/transport.ts";
import { type Dialect, wireVersion } from "../transport/wire.ts";
import { activitiesOf, requireActivities } from "./activity_code.ts";
import { Backups } from "./backup.ts";
import type { BoxEnd, BoxLog, BoxOptions, Guest, Replacement } from "./box_options.ts";
import { Lineage } from "./lineage.ts";
import { BoxLogger, silent } from "./logger.ts";
import { Devices, standardOutput } from "./devices/devices.ts";
import { Driver } from "./driver.ts";
import { follower, welcomeFollower } from "./followers.ts";
import { Garbage } from "./garbage.ts";
import { Guests } from "./guests.ts";
import type { Journal, OpenedJournal } from "./journal/journal.ts";
import { LinksAwaited } from "./links_awaited.ts";
import { MasterPort } from "./master_port.ts";
import { type OwnGridOptions, withOwnGrid } from "./own_grid.ts";
import { memoryJournal } from "./journal/memory.ts";
import { enrol } from "./journal/manifest.ts";
import { sandboxBox } from "./sandbox/limits.ts";
import type { Sandboxes } from "./sandbox/sandboxes.ts";
import { type BoxStatus, statusOf } from "./status.ts";
import { Tracing } from "./tracing.ts";
import { waysOf } from "./ways.ts";

/** How long a closing box waits for a reader that has stopped reading its output. */
const lastOutputMs = 1000;

/** How long a status waits for the round trips to other boxes. */
const roundTripMsMax = 200;

const endOfInput: DeviceEvent = { device: "terminal", event: { type: "eof" } };

/** What the mesh, the devices and the master port share. */
interface Network {
  readonly transport: Transport;
  readonly backlog: Backlog;
  readonly note: (event: string, detail: string) => void;
}

/**
 * A running box.
 *
 * @example A box inside a program, which talks to its agents as a guest.
 * ```ts
 * import { agentId, Box, defineAgent } from "ovid";
 * import { z } from "zod";
 *
 * const greeter = defineAgent({
 *   type: "greeter",
 *   protocol: { hello: z.object({}) },
 *   on: { hello: (_state, _message, ctx) => ctx.reply({ type: "hello" }) },
 * });
 *
 * const box = await Box.start({ agents: { kim: greeter } });
 * const me = box.addGuest(agentId("me"), (from, message) => console.log(from, message));
 * me.send(agentId("kim"), { type: "hello" }); // prints: kim { type: "hello" }
 * await box.settle();
 * await box.close();
 * ```
 */
export class Box {
  /** Resolves once the box has ended, for any reason. */
  readonly ended: Promise<BoxEnd>;
  /** The agents of this box, to look at in tests. To reach them, add a guest. */
  readonly host: Host;
  /** The seed of its agents' random numbers and of its message losses. */
  readonly seed: bigint;
  readonly #log: BoxLog;
  /** What the disk held at the start; empty once the agents are built. */
  readonly #images: OpenedJournal["images"];
  readonly #options: BoxOptions;
  readonly #journal: Journal;
  readonly #lineage: Lineage;
  /** Why agents were stopped, for the status. */
  readonly #failures = new Map<AgentId, string>();
  readonly #driver: Driver;
  readonly #mesh: Mesh;
  readonly #membership: Membership;
  readonly #devices: Devices;
  readonly #masterPort: MasterPort | undefined;
  readonly #tracing: Tracing;
  readonly #backups: Backups;
  /** The ends of agents; a caller may wait for one before it comes. */
  readonly #agentEnds = new Map<AgentId, PromiseWithResolvers<void>>();
  readonly #links: LinksAwaited;
  readonly #inputEnded = new Set<AgentId>();
  readonly #guests: Guests;
  readonly #definitions: Map<string, AgentDefinition>;
  readonly #logger: BoxLogger;
  readonly #sandboxes: Sandboxes | undefined;
  readonly #startedAt = now();
  #tickTimer: Timer | undefined;
  readonly #garbage: Garbage;
  readonly #end = Promise.withResolvers<BoxEnd>();
  #isStopping = false;
  #closing: Promise<void> | undefined;

  /** @param makeSandboxes Loaded only if a plugin is sandboxed. */
  private constructor(options: BoxOptions, makeSandboxes: typeof Sandboxes | undefined) {
    const { box, grid, dialect = "grid", masterPort, log = silent } = options;
    const { seed = crypto.getRandomValues(new BigUint64Array(1))[0] ?? 0n } = options;
    const { journal, images } = options.journal ?? memoryJournal();
    this.ended = this.#end.promise;
    this.seed = seed;
    this.#options = options;
    this.#log = log;
    this.#journal = journal;
    this.#images = byPresentNames(images, grid, options.box);
    this.#lineage = new Lineage(options, this.#images.keys());
    this.#definitions = new Map(options.definitions);
    this.#logger = new BoxLogger(log, options, (agent) => this.#guests.hasBeen(agent));
    this.#links = new LinksAwaited(box, grid, log);
    const deliver = (envelope: Envelope) => this.#takeInput({ kind: "mail", envelope });
    const dropped = (text: string) => this.#logger.often(text);
    this.#guests = new Guests({ box, grid, definitions: this.#definitions, dropped, deliver });
    this.#membership = new Membership({ self: box, numeric: dialect === "numeric" });
    this.#garbage = new Garbage(options.collector, seededRandom(deriveSeed(seed, "garbage")));
    const network: Network = {
      transport: this.#garbage.counting(options.transport ?? tcp),
      backlog: new Backlog(),
      note: (event, detail) => log.info(`${event} ${detail}`),
    };
    this.#mesh = this.#createMesh(network, dialect);
    this.#sandboxes = makeSandboxes && this.#createSandboxes(makeSandboxes);
    this.host = new Host({
      ...this.#hostOptions(),
      grid: this.#sandboxes?.rest ?? grid,
      isGuest: (agent) => this.#guests.has(agent),
      wallNow: () => Date.now(),
      acting: options.acting,
    });
    this.#tracing = this.#createTracing();
    this.#backups = new Backups(options.journal, (to, message) => this.#tellClient(to, message));
    this.#devices = this.#createDevices(network);
    this.#driver = this.#createDriver();
    if (masterPort !== undefined) {
      const command = (line: string) => this.command(line);
      this.#masterPort = new MasterPort({ ...network, port: masterPort, command });
    }
  }

  #createMesh({ transport, backlog }: Network, dialect: Dialect): Mesh {
    const { box, grid, version } = this.#options;
    return new Mesh({
      self: box,
      boxes: grid.boxes,
      dialect,
      ...waysOf(this.#options, transport),
      random: seededRandom(deriveSeed(this.seed, "mesh")),
      hello: {
        ovid: wireVersion,
        ...version && { version },
        spans: true, // It takes mail that names its span.
        ...this.#lineage.origin.hello,
      },
      greeting: () => this.#lineage.founders.hello,
      welcome: (hello) => welcomeFollower(hello, this.#options),
      limits: { backlog },
      events: {
        up: (peer) => this.#onUp(peer),
        heard: (peer) => this.#membership.heard(peer, machineNow()),
        down: (peer, reason) => this.#onDown(peer, reason),
        mail: (peer, envelope) => this.#onMail(peer, envelope),
        broadcast: (peer, text) => this.#onBroadcast(peer, text),
        guestCame: (guest, caller) => this.#admit(guest, caller),
        guestMail: (guest, envelope) => {
          if (!this.#backups.hear(guest)) this.#guests.hear(envelope);
        },
        guestLeft: (guest) => {
          this.#guests.leave(guest);
          this.#tracing.remove(guest);
          this.#backups.remove(guest);
        },
        note: (event, detail) => {
          // A box that has not started yet is not worth a log line.
          const level = event === "dial.failed" ? "debug" : "info";
          this.#log[level](`${event} ${JSON.stringify(detail)}`);
        },
      },
    });
  }

  /** What the box's own host and those in sandboxes have in common. */
  #hostOptions() {
    const { box, loss = 0 } = this.#options;
    const takesTyped = (peer: BoxId) => peer === sandboxBox || this.#mesh.takesTyped(peer);
    return { box, definitions: this.#definitions, seed: this.seed, loss, takesTyped };
  }

  /** How those who drive a host report to the box. */
  #driverEvents() {
    return {
      now,
      fault: (fault: Fault) => this.#onFault(fault),
      note: (note: Note) => this.#logger.note(note),
      revived: (agent: AgentId) => this.#revived(agent),
      failed: (error: unknown) => this.#end.resolve({ why: "failed", error }),
    };
  }

  #createSandboxes(make: typeof Sandboxes): Sandboxes | undefined {
    const { grid, sandboxes } = this.#options;
    return sandboxes && new make({
      ...this.#hostOptions(),
      ...this.#driverEvents(),
      grid,
      sandboxes,
      read: (agent) => this.#journal.read(agent),
      carry: (batch) => this.#driver.carry(batch),
      said: (agent, text) => this.#log.info(`agent ${agent} says: ${text}`),
    });
  }

  #createTracing(): Tracing {
    const { telemetry } = this.#options;
    return new Tracing({
      queued: (tracer) => this.#mesh.queuedForGuest(tracer),
      send: (to, message) => this.#tellClient(to, message),
      date: () => Date.now(),
      host: this.host,
      always: telemetry && ((envelope) => telemetry.mail(envelope)),
      grid: this.#options.grid,
      watch: (saw) => this.host.observer = saw,
    });
  }

  #createDevices(network: Network): Devices {
    const { box, grid, starter, out, interactive, filesFolder } = this.#options;
    return new Devices({
      ...network,
      self: box,
      boxes: grid.boxes,
      activities: {
        codeOf: (agent) => activitiesOf(agent, this.#options),
        stray: (agent, name, error) => this.#logger.stray(agent, name, error),
      },
      starter,
      out: out ?? standardOutput(this.#log),
      interactive: interactive ?? false,
      filesFolder,
      date: () => new Date(),
      event: (agent, event) => this.deviceEvent(agent, event),
      end: () => this.#end.resolve({ why: "closed" }),
    });
  }

  #createDriver(): Driver {
    const { telemetry } = this.#options;
    return new Driver({
      ...this.#driverEvents(),
      host: this.host,
      journal: this.#journal,
      send: (outgoing) => this.#send(outgoing),
      output: ({ agent, output }) => this.#devices.takeOutput(agent, output),
      ...this.#sandboxes === undefined ? {} : { elsewhere: this.#sandboxes },
      ended: (agent) => this.#agentEnded(agent),
      patience: 1 + seededRandom(deriveSeed(this.seed, "patience"))() / 2,
      stepped: telemetry && ((from, to) => telemetry.stepped(from, to)),
    });
  }

  /**
   * Starts a box: its links, its master port, then its agents. With `agents` in place of a grid it is a box of its own.
   *
   * If the current agents cannot read the journal's data, the box ends at once: see `ended`.
   *
   * @throws {Error} if a port is taken, a type, its attrs or its activities are invalid, or the journal has data that other types of
   * agents wrote. The journal is closed then.
   */
  static async start(given: BoxOptions | OwnGridOptions): Promise<Box> {
    let box: Box | undefined;
    try {
      const options = "agents" in given ? withOwnGrid(given) : given;
      requireActivities(options);
      box = new Box(
        options,
        options.sandboxes && (await import("./sandbox/sandboxes.ts")).Sandboxes,
      );
      await box.#begin();
      return box;
    } catch (error) {
      // Lets the caller open the same journal again.
      await (box ?? given.journal?.journal)?.close();
      throw error;
    }
  }

  async #begin(): Promise<void> {
    const { box, grid, definitions, journal } = this.#options;
    if (journal?.folder !== undefined) {
      const images = this.#images;
      await enrol(journal.folder, { grid, box, definitions, images });
    }
    // The texts of large states would double the memory of the box.
    journal?.images.clear();
    // Before the others can reach this box, since large states take long.
    await this.#driver.build(this.#images);
    await this.#mesh.start();
    await this.#masterPort?.start();
    this.#links.start();
    this.#options.telemetry?.started({ host: this.host, driver: this.#driver, mesh: this.#mesh });
    this.#tick();
    // Boot the sandboxed agents first, so that the others' first mail finds them.
    this.#sandboxes?.boot(this.#images);
    this.#driver.boot(this.#images);
    this.#images.clear();
  }

  /** Resolves when every other box of the grid is linked, or the time to wait for links is over. */
  get linked(): Promise<void> {
    return this.#links.all;
  }

  /** Resolves once `agent` has ended and its last output has been written. */
  async agentEnd(agent: AgentId): Promise<void> {
    await this.#endOf(agent).promise;
    await this.#devices.flush();
  }

  /** Delivers a device event to an agent. */
  deviceEvent(agent: AgentId, event: DeviceEvent): void {
    if (event.device === "terminal" && event.event.type === "eof") this.#inputEnded.add(agent);
    this.#takeInput({ kind: "device", agent, event });
  }

  /**
   * Adds this program as guest `id`. Mail from agents goes to `receive` once their earlier appends are durable.
   *
   * @throws {RangeError} if an agent of the grid or another guest has that id.
   */
  addGuest(id: AgentId, receive: (from: AgentId, message: AnyMessage) => void): Guest {
    return this.#guests.add(id, receive);
  }

  /** Carries out a master's command, and returns the reply. */
  command(line: string): Answer {
    this.#garbage.stirred = true;
    this.#noteBeats();
    const answer = this.#membership.command(line, machineNow());
    if (answer.broadcast !== undefined) {
      this.#mesh.broadcastTo(answer.broadcast.to, answer.broadcast.text);
    }
    if (answer.crash) this.#end.resolve({ why: "crash" });
    return answer;
  }

  /** The boxes that this box considers alive. */
  get alive(): BoxId[] {
    this.#noteBeats();
    return this.#membership.alive(machineNow());
  }

  /**
   * Replaces the definition of a type while its agents run. Agents on this box keep their durable state, which
   * `upgrade` converts if its version is older, and start again. Returns their ids.
   *
   * @throws {Error} if the definition cannot take the attrs or the durable state of one of them. Nothing changes then.
   */
  async replace(type: string, by: Replacement): Promise<AgentId[]> {
    const { grid, box } = this.#options;
    const agents = agentsOf(grid, box).filter((entry) => entry.type === type).map(({ id }) => id);
    await this.#logger.withSource(type, by.source, async () => {
      if (by.sandboxed === undefined) return await this.#driver.replace(agents, by.definition);
      await this.#sandboxes?.replace(type, by.sandboxed);
      this.#driver.compact();
    });
    this.#definitions.set(type, by.definition);
    return agents;
  }

  /**
   * Tells the agents that the box is about to stop, and waits until those with `onStop` have ended, but not longer than
   * {@linkcode stopMsMax}. Close the box then.
   */
  async stop(): Promise<void> {
    const { grid, box } = this.#options;
    const told = agentsOf(grid, box).filter(({ type }) => this.#definitions.get(type)?.onStop);
    this.#isStopping = true;
    for (const { id: agent } of told) this.#takeInput({ kind: "stop", agent });
    const over = new AbortController();
    await Promise.race([
      Promise.all(told.map(({ id }) => this.#endOf(id).promise)),
      pause(stopMsMax, over.signal),
    ]);
    over.abort();
  }

  /** The condition of the box and its agents. */
  status(): BoxStatus {
    return statusOf({
      options: this.#options,
      startedAt: this.#startedAt,
      now: now(),
      host: this.host,
      driver: this.#driver,
      mesh: this.#mesh,
      journal: this.#journal,
      heard: this.#lineage.heard.names,
      founders: this.#lineage.founders.names,
      objections: [...this.#lineage.objections.values()],
      failures: this.#failures,
      isLinked: this.#links.isOver,
    });
  }

  /** Lets a client in that has linked to this box, and answers it if its hello asks for the status. */
  #admit(to: AgentId, caller: GuestCaller): string | undefined {
    const isLimited = validateRight(caller, "control") !== undefined;
    const { box, grid } = this.#options;
    const tell = (message: AnyMessage) => this.#tellClient(to, message);
    const guide = follower(caller.hello, { box, grid, host: this.host, now, tell });
    const taken = this.#guests.enter(to, (from, message) => {
      guide?.();
      this.#mesh.sendToGuest(to, { from, to, message });
    }, isLimited);
    if (taken !== undefined) return taken;
    const problem = this.#tracing.admit(to, caller) ?? this.#backups.admit(to, caller);
    if (problem !== undefined) {
      this.#guests.leave(to);
      return problem;
    }
    if (fieldsOf(caller.hello).status !== true) return undefined;
    void this.#mesh.measure(roundTripMsMax).then(() => this.#tellClient(to, this.status()));
  }

  /** Sends a message of the box itself to a client. */
  #tellClient(to: AgentId, message: AnyMessage): void {
    this.#mesh.sendToGuest(to, { from: agentId(this.#options.box), to, message });
  }

  /** Resolves when everything that has arrived so far has been carried out. */
  async settle(): Promise<void> {
    // Once to read the sockets, and once to handle what was read.
    for (let round = 0; round < 2; round++) {
      await pause(0);
      await this.#driver.idle();
    }
  }

  /** Ends the box: everything it acknowledged is on disk, and its ports are free. */
  close(): Promise<void> {
    return this.#closing ??= this.#close();
  }

  async #close(): Promise<void> {
    stopTimer(this.#tickTimer);
    this.#links.close();
    this.#backups.close();
    this.#devices.stopActivities();
    await Promise.all([this.#driver.close(), this.#sandboxes?.close()]);
    // A terminal that has stopped reading must not keep the box from closing.
    await this.#devices.flush(lastOutputMs);
    await Promise.all([this.#masterPort?.close(), this.#mesh.close(), this.#devices.close()]);
    await this.#options.links?.close?.();
    try {
      await this.#journal.close();
    } finally {
      this.#end.resolve({ why: "closed" });
    }
  }

  #takeInput(input: Input): void {
    this.#garbage.stirred = true;
    const agent = input.kind === "mail" ? input.envelope.to : input.agent;
    if (this.#sandboxes?.has(agent)) this.#sandboxes.take(agent, input);
    else this.#driver.take(input);
  }

  #revived(agent: AgentId): void {
    // The input of a restarted agent must end again, and it has to hand over all the same.
    if (this.#inputEnded.has(agent)) this.deviceEvent(agent, endOfInput);
    if (this.#isStopping) this.#takeInput({ kind: "stop", agent });
  }

  #send(outgoing: Outgoing): void {
    const { box, from, to, message } = outgoing;
    const home = this.#options.grid.agents.get(to)?.box ?? box;
    if (home === this.#options.box) {
      if (!this.#guests.has(to)) return this.#takeInput({ kind: "mail", envelope: outgoing });
      this.host.observer?.(outgoing);
      return this.#guests.tell(outgoing);
    }
    if (this.#lineage.objections.has(home)) return;
    const outcome = this.#mesh.send(home, outgoing);
    if (outcome !== "sent" && this.#options.debug) {
      this.#log.debug(`mail.${outcome} ${from} -> ${to} ${message.type}`);
    }
  }

  #onMail(peer: BoxId, envelope: Envelope): void {
    if (this.#lineage.objections.has(peer)) return;
    const { from } = envelope;
    // A link may only carry mail from agents that live on its own box.
    if (this.#options.grid.agents.get(from)?.box !== peer) {
      return this.#logger.often(`dropped mail from ${from}, which does not live on ${peer}`);
    }
    try {
      this.#lineage.heard.hear(envelope);
    } catch (error) {
      return this.#end.resolve({ why: "failed", error });
    }
    this.#takeInput({ kind: "mail", envelope });
  }

  #onBroadcast(peer: BoxId, text: string): void {
    this.#garbage.stirred = true;
    if (this.#membership.received(text)) return;
    this.#logger.often(`dropped a broadcast of ${peer}: the log is full`);
  }

  #onUp(peer: BoxId): void {
    this.#garbage.stirred = true;
    this.#membership.up(peer, machineNow());
    this.#log.info(`linked to ${peer}`);
    try {
      const { hello } = this.#mesh.links().find((link) => link.peer === peer) ?? {};
      const objection = this.#lineage.meetPeer(peer, hello);
      if (objection !== undefined) this.#log.error(objection);
    } catch (error) {
      return this.#end.resolve({ why: "failed", error });
    }
    this.#links.up(peer);
  }

  #onDown(peer: BoxId, reason: string): void {
    this.#membership.down(peer);
    this.#links.down(peer);
    this.#log.info(`lost the link to ${peer}: ${reason}`);
  }

  // Beats arrive many at a time, so they are looked at together.
  #noteBeats(): void {
    if (this.#options.links?.beat === undefined) return;
    const at = machineNow();
    for (const [peer, silentMs] of this.#mesh.silences()) {
      this.#membership.heard(peer, at - silentMs);
    }
  }

  #tick(): void {
    this.#noteBeats();
    const { ping, drop, nextAt } = this.#membership.tick(machineNow(), !this.#garbage.stirred);
    for (const peer of drop) this.#mesh.drop(peer, "it has been silent for too long");
    if (ping.length > 0) this.#mesh.ping(ping);
    this.#tracing.tick();
    this.#garbage.tick(now());
    this.#tickTimer = startTimer(Math.max(1, nextAt - machineNow()), () => this.#tick());
  }

  #onFault(fault: Fault): void {
    this.#logger.fault(fault);
    if (fault.then !== "stopped") return;
    this.#failures.set(fault.agent, messageOf(fault.error).split("\n", 1).join());
    this.#agentEnded(fault.agent);
  }

  #agentEnded(agent: AgentId): void {
    this.#devices.stop(agent);
    this.#endOf(agent).resolve();
  }

  #endOf(agent: AgentId): PromiseWithResolvers<void> {
    return this.#agentEnds.getOrInsertComputed(agent, () => Promise.withResolvers());
  }
}

const now = () => performance.now();

/** A monotonic clock that the boxes of a machine roughly agree on, so that they ping at the same time. */
const machineNow = () => performance.timeOrigin + performance.now();
