// A client's links to the boxes of its agents. They start with the configured addresses, and follow
// grid changes (core/messages/moves.ts): each box that hosts an agent gets a link, and a link is
// closed when its box is no longer needed.
//
// A link to a configured address becomes dormant instead, since the grid may be restored there. A
// dormant link carries no mail: its box may return with stale data, an empty disk or another grid.

import type { Json } from "../core/data/data.ts";
import type { Envelope } from "../core/messages/envelope.ts";
import type { AgentId } from "../core/id.ts";
import {
  type AgentLocation,
  compareMoves,
  movedType,
  type Moves,
  readMoves,
} from "../core/messages/moves.ts";
import type { Clock } from "../transport/clock.ts";
import type { Transport } from "../transport/transport.ts";
import { ClientLink, withAddress } from "./link.ts";

/** The fields of a box's hello, or of a later `ovid.moved` message that replaces it. */
export type Welcome = { readonly [key: string]: Json | undefined };

/** The link to one box. */
export interface BoxLink {
  /** The link's index in {@linkcode BoxLinks.all}. Indexes are never reused. */
  readonly place: number;
  readonly address: string;
  /** The name of the box in the grid, once it is known. */
  box: string | undefined;
  /** The connection to the box; undefined once it has ended for good. */
  link?: ClientLink | undefined;
  /** Why the link cannot be used; undefined if it can. */
  problem: string | undefined;
  /** The box's latest hello on this connection; undefined while the link is down. */
  welcome?: Welcome | undefined;
  moves?: Moves | undefined;
  isDormant: boolean;
}

export interface BoxLinksOptions {
  readonly addresses: readonly string[];
  /** Box addresses by box name. They override the addresses that boxes report. */
  readonly known?: ReadonlyMap<string, string>;
  readonly transport: Transport;
  /** Default: real time. */
  readonly clock?: Clock | undefined;
  readonly client: AgentId;
  /** The hello's fields, which name the agents to follow. Read again for each connection. */
  readonly hello: { readonly [key: string]: Json };
  /** How error messages name the agents that the client follows. */
  readonly wanted: string;
  /** Formats why a link is down. Default: the reason, with the address in it. */
  readonly describe?: (address: string, reason: string) => string;
  readonly receive: (envelope: Envelope, through: BoxLink) => void;
  /** Called when a link becomes usable, and when its box enters another stage of a grid change. */
  readonly up: (link: BoxLink, welcome: Welcome) => void;
  /** Called when a link is unusable. `reason` is set if it has no connection. */
  readonly down: (link: BoxLink, reason?: string) => void;
  /**
   * Called when a box reports a later stage or a restore, or a duplicate link is closed. All boxes
   * in `moves` have links by then.
   */
  readonly moved?: (moves: Moves) => void;
}

/** The links of one client, which follow its agents through grid changes. */
export class BoxLinks {
  readonly #options: BoxLinksOptions;
  readonly #all: BoxLink[] = [];
  readonly #closing = new Set<Promise<void>>();
  #latest: Moves | undefined;

  /** Connects at once. */
  constructor(options: BoxLinksOptions) {
    this.#options = options;
    for (const address of options.addresses) this.#add(address, undefined);
  }

  /** All links, including those that have ended. */
  get all(): readonly Readonly<BoxLink>[] {
    return this.#all;
  }

  /** The links to the boxes that are still needed, whether connected or not. */
  get open(): Readonly<BoxLink>[] {
    return this.#all.filter(({ link, isDormant }) => link !== undefined && !isDormant);
  }

  /** The problem of each open link that is unusable. */
  get problems(): string[] {
    return this.open.flatMap(({ problem }) => problem ?? []);
  }

  /**
   * Why the agent cannot be reached, once every box has said that it lacks the agent and does not
   * expect to get it. Otherwise undefined.
   */
  get absence(): string | undefined {
    // A box that lists `places` has reported where the agent moved, so the agent is not absent.
    const isAbsent = this.open.every(({ welcome, moves }) =>
      welcome?.lacks && !welcome.mayGet && !moves?.places.length
    );
    return isAbsent ? this.problems.join("; ") || undefined : undefined;
  }

  /** The indexes of the usable links, starting at `first` and wrapping around. */
  usableFrom(first: number): number[] {
    const { length } = this.#all;
    return this.#all.map((_, step) => (first + step) % length)
      .filter((place) => this.#all[place]?.problem === undefined);
  }

  /** The link to the box of this name, unless it has been closed for good. */
  to(box: string | null | undefined): Readonly<BoxLink> | undefined {
    return this.#all.find((each) => each.link !== undefined && each.box === box);
  }

  /** Whether this link's box is up to date: no other box has reported a later stage. */
  isCurrent({ moves }: Readonly<BoxLink>): boolean {
    return this.#orderOf(moves) >= 0;
  }

  async close(): Promise<void> {
    for (const each of this.#all) this.#end(each);
    await Promise.all(this.#closing);
  }

  #add(address: string, box: string | undefined): void {
    const { addresses, transport, clock, client, hello, receive, down, describe = withAddress } =
      this.#options;
    const problem = `${address} does not answer`;
    const place = this.#all.length;
    const own: BoxLink = { place, address, box, problem, isDormant: false };
    this.#all.push(own);
    own.link = new ClientLink({
      transport,
      clock,
      address,
      boxes: [...addresses, ...this.#latest?.places.map(({ address }) => address) ?? []],
      client,
      hello,
      mayIdle: true,
      random: Math.random,
      receive: (envelope) => {
        const { from, message } = envelope;
        if (message.type === movedType && from === own.box) this.#update(own, message as Welcome);
        else if (!own.isDormant) receive(envelope, own);
      },
      up: (name, welcome) => {
        if (typeof name === "string") this.#setBoxName(own, name);
        this.#update(own, welcome);
      },
      down: (reason) => {
        if (own.link === undefined) return;
        own.problem = describe(address, reason);
        own.welcome = undefined;
        down(own, reason);
        this.#update(own, undefined);
      },
    });
  }

  /**
   * Records a box's name, and closes duplicate links to it, since a box keeps one link for each
   * client. A link to a configured address is never closed.
   */
  #setBoxName(own: BoxLink, box: string): void {
    own.box = box;
    const [, ...duplicates] = this.#all.filter((each) =>
      each.link !== undefined && each.box === box
    );
    for (const duplicate of duplicates.filter((each) => !this.#isConfigured(each))) {
      const wasUsable = duplicate.problem === undefined;
      this.#end(duplicate);
      if (wasUsable) this.#options.down(duplicate);
      if (this.#latest !== undefined) this.#options.moved?.(this.#latest);
    }
  }

  #isConfigured({ place }: BoxLink): boolean {
    return place < this.#options.addresses.length;
  }

  /**
   * Positive if a box's report of its grid is newer than any seen so far, negative if it is
   * outdated. A report from a restored grid counts as newer only while the current grid is
   * unreachable, since a backup may be tested while the original grid runs.
   */
  #orderOf(moves: Moves | undefined): number {
    const restored = this.#latest?.restored;
    if (moves?.restored === restored) return compareMoves(moves, this.#latest);
    if (moves?.restored === undefined) return -1;
    const isReached = this.#all.some((each) =>
      each.problem === undefined && each.moves?.restored === restored
    );
    return isReached ? -1 : 1;
  }

  /** Handles a box's new hello, or the end of its connection if `welcome` is undefined. */
  #update(own: BoxLink, welcome: Welcome | undefined): void {
    own.welcome = welcome;
    own.moves = readMoves(welcome?.moves);
    this.#applyWelcome(own);
    // A restored box may have sent its hello while the current grid was still reachable.
    for (const each of this.#all) {
      if (each.moves?.isHere && this.#orderOf(each.moves) > 0) this.#applyWelcome(each);
    }
  }

  #applyWelcome(own: BoxLink): void {
    const { link, welcome, moves } = own;
    if (link === undefined || welcome === undefined) return;
    const { wanted, up, down, moved } = this.#options;
    const order = this.#orderOf(moves);
    if (own.isDormant && (moves?.restored === undefined || order < 0)) return;
    own.isDormant = false;
    if (order > 0) this.#latest = moves;
    own.problem = moves?.isHere === false ? `${own.address} does not have ${wanted}` : undefined;
    if (typeof welcome.lacks === "string") own.problem = welcome.lacks;
    if (order >= 0) moves?.places.forEach((place) => this.reach(place));
    if (moves !== undefined && order > 0) moved?.(moves);
    if (own.problem === undefined) up(own, welcome);
    else down(own);
    if (moves !== undefined && order >= 0) this.#prune(moves);
    for (const place of moves?.places ?? []) this.#endDormancy(place);
  }

  /** Opens a link to an agent's box, unless there is one. */
  reach({ box, address: told }: AgentLocation): void {
    const address = this.#options.known?.get(box) ?? told;
    if (this.to(box) !== undefined) return;
    const given = this.#all.find((each) =>
      each.link !== undefined && each.box === undefined && [box, address].includes(each.address)
    );
    if (given === undefined) this.#add(address, box);
    else given.box = box;
  }

  #endDormancy({ box }: AgentLocation): void {
    const own = this.#all.find((each) => each.isDormant && each.box === box);
    if (own === undefined) return;
    own.isDormant = false;
    if (own.moves?.isHere !== false) this.#applyWelcome(own);
  }

  /**
   * Stops using the unusable links to boxes that no longer host the agent. Does nothing if no box
   * hosts it, since the agent may return.
   */
  #prune({ places }: Moves): void {
    if (places.length === 0) return;
    for (const each of this.#all) {
      const isNamed = each.box === undefined || places.some(({ box }) => box === each.box);
      if (isNamed || each.problem === undefined) continue;
      if (this.#isConfigured(each)) each.isDormant = true;
      else this.#end(each);
    }
  }

  #end(own: BoxLink): void {
    const { link } = own;
    if (link === undefined) return;
    own.link = undefined;
    own.problem ??= `${own.address} is no longer used`;
    const closing = link.close().finally(() => this.#closing.delete(closing));
    this.#closing.add(closing);
  }
}
