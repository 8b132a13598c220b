// A client's links to the boxes of its agents. They begin at the addresses that the program gave, and follow the changes
// of the grid (core/messages/moves.ts): each box that is named gets a link, and a link ends when its box is of no more use.
//
// A link to an address of the program only becomes dormant then, since the grid may be restored there. It carries no mail
// meanwhile: its box may come back with stale data, with an empty disk, or as a part of another grid.

import type { Json } from "../core/data/data.ts";
import type { Envelope } from "../core/messages/envelope.ts";
import type { AgentId } from "../core/id.ts";
import {
  compareMoves,
  movedType,
  type Moves,
  type Place,
  readMoves,
} from "../core/messages/moves.ts";
import type { Clock } from "../transport/clock.ts";
import type { Transport } from "../transport/transport.ts";
import { ClientLink, withAddress } from "./link.ts";

/** What a box has said in its hello, or since. */
export type Welcome = { readonly [key: string]: Json | undefined };

/** The link to one box. */
export interface BoxLink {
  /** Its index in {@linkcode BoxLinks.all}. No other link ever gets it. */
  readonly place: number;
  readonly address: string;
  /** The name of the box in the grid, once it is known. */
  box: string | undefined;
  /** Undefined once the link has ended for good. */
  link?: ClientLink | undefined;
  /** Why it cannot be used; undefined if it can. */
  problem: string | undefined;
  /** The box's latest hello on this connection; undefined while the link is down. */
  welcome?: Welcome | undefined;
  moves?: Moves | undefined;
  isDormant: boolean;
}

export interface BoxLinksOptions {
  readonly addresses: readonly string[];
  /** The addresses of boxes by their names. They go before those that boxes tell. */
  readonly known?: ReadonlyMap<string, string>;
  readonly transport: Transport;
  /** Default: real time. */
  readonly clock?: Clock | undefined;
  readonly client: AgentId;
  /** Tells the boxes which agents the client wants to follow. It is read for each connection. */
  readonly hello: { readonly [key: string]: Json };
  /** How error messages name the agents that the client follows. */
  readonly wanted: string;
  /** How a message says why a link is down. Default: the reason, with the address in it. */
  readonly describe?: (address: string, reason: string) => string;
  readonly receive: (envelope: Envelope, through: BoxLink) => void;
  /** A link can be used, or its box has entered another stage. */
  readonly up: (link: BoxLink, welcome: Welcome) => void;
  /** A link cannot be used. It has a `reason` if it has no connection. */
  readonly down: (link: BoxLink, reason?: string) => void;
  /** A box has told of a later stage or of a restore, or a place has another link. All places have links by now. */
  readonly moved?: (moves: Moves) => void;
}

/** See the top of this file. */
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

  /** The links that have not ended, and are not dormant. */
  get open(): Readonly<BoxLink>[] {
    return this.#all.filter(({ link, isDormant }) => link !== undefined && !isDormant);
  }

  /** The problem of each open link that is unusable. */
  get problems(): string[] {
    return this.open.flatMap(({ problem }) => problem ?? []);
  }

  /** What the boxes have said, once each of them has said that it lacks the agent, and expects no change. */
  get absence(): string | undefined {
    // A box that names places has told where the agent has moved, and the client follows it.
    const isAbsent = this.open.every(({ welcome, moves }) =>
      welcome?.lacks && !welcome.mayGet && !moves?.places.length
    );
    return isAbsent ? this.problems.join("; ") || undefined : undefined;
  }

  /** The places of the links that can be used, from this one on, round the list. */
  usableFrom(first: number): number[] {
    const { length } = this.#all;
    return this.#all.map((_, step) => (first + step) % length)
      .filter((place) => this.#all[place]?.problem === undefined);
  }

  /** The open or dormant link to the box of this name. */
  to(box: string | null | undefined): Readonly<BoxLink> | undefined {
    return this.#all.find((each) => each.link !== undefined && each.box === box);
  }

  /** Whether no other box has told of a later stage than this one. */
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
        if (typeof name === "string") this.#name(own, name);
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

  /** A box keeps one link for each client. If it is known by two addresses, that of the program stays. */
  #name(own: BoxLink, box: string): void {
    own.box = box;
    const [, ...twins] = this.#all.filter((each) => each.link !== undefined && each.box === box);
    for (const twin of twins.filter((each) => !this.#isGiven(each))) {
      const wasUsable = twin.problem === undefined;
      this.#end(twin);
      if (wasUsable) this.#options.down(twin);
      if (this.#latest !== undefined) this.#options.moved?.(this.#latest);
    }
  }

  #isGiven({ place }: BoxLink): boolean {
    return place < this.#options.addresses.length;
  }

  /**
   * Positive if the client should follow these moves from now on, and negative if they are outdated. A restored grid
   * replaces the present one only while that cannot be reached, since a backup may be tried out beside its grid.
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

  /** A box has said something new, or its connection has ended. */
  #update(own: BoxLink, welcome: Welcome | undefined): void {
    own.welcome = welcome;
    own.moves = readMoves(welcome?.moves);
    this.#hear(own);
    // A restored box may have greeted while the present grid could still be reached.
    for (const each of this.#all) {
      if (each.moves?.isHere && this.#orderOf(each.moves) > 0) this.#hear(each);
    }
  }

  #hear(own: BoxLink): void {
    const { link, welcome, moves } = own;
    if (link === undefined || welcome === undefined) return;
    const { wanted, up, down, moved } = this.#options;
    const order = this.#orderOf(moves);
    if (own.isDormant && (moves?.restored === undefined || order < 0)) return;
    own.isDormant = false;
    if (order > 0) this.#latest = moves;
    own.problem = moves?.isHere === false ? `${own.address} does not have ${wanted}` : undefined;
    if (typeof welcome.lacks === "string") own.problem = welcome.lacks;
    // The places of an earlier stage count too, since a box of release 0.2.0 does not tell of its restore.
    for (const place of moves?.places ?? []) this.reach(place);
    if (moves !== undefined && order > 0) moved?.(moves);
    if (own.problem === undefined) up(own, welcome);
    else down(own);
    if (moves !== undefined && order >= 0) this.#prune(moves);
    for (const place of moves?.places ?? []) this.#wake(place);
  }

  /** Links to the box of a place, unless it has a link. */
  reach({ box, address: told }: Place): void {
    const address = this.#options.known?.get(box) ?? told;
    if (this.to(box) !== undefined) return;
    const given = this.#all.find((each) =>
      each.link !== undefined && each.box === undefined && [box, address].includes(each.address)
    );
    if (given === undefined) this.#add(address, box);
    else given.box = box;
  }

  #wake({ box }: Place): void {
    const own = this.#all.find((each) => each.isDormant && each.box === box);
    if (own === undefined) return;
    own.isDormant = false;
    if (own.moves?.isHere !== false) this.#hear(own);
  }

  /** Without places the links stay, so that the client hears if the agent is added again. */
  #prune({ places }: Moves): void {
    if (places.length === 0) return;
    for (const each of this.#all) {
      const isNamed = each.box === undefined || places.some(({ box }) => box === each.box);
      if (isNamed || each.problem === undefined) continue;
      if (this.#isGiven(each)) each.isDormant = true;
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
