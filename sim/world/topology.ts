// The network that a grid declares: regions, and the delay and loss within and between them. It is
// not a fault, so it holds for the whole of every run, and faults come on top of it.

import { ownValue } from "../../core/data/record.ts";
import type { Delay } from "./chance.ts";

/** How a link behaves without faults. */
export interface LinkQuality {
  /** How long a message takes; undefined for the default of the network. */
  readonly latency: Delay | undefined;
  /** The probability that a message is lost. */
  readonly loss: number;
}

/** The quality of every link of a world, as plain data. */
export interface NetworkTopology {
  /** The region of each box of the grid, or null. Any other box is a client's. */
  readonly regions: { readonly [box: string]: string | null };
  /** The region of all clients; undefined if each is beside whichever box it talks to. */
  readonly clients: string | undefined;
  /** The links between two regions, in both directions. */
  readonly links: readonly (LinkQuality & { readonly between: readonly [string, string] })[];
  /** All other links. */
  readonly otherwise: LinkQuality;
}

/** A link on which nothing is declared. */
export const localLink: LinkQuality = { latency: undefined, loss: 0 };

export function qualityOf(topology: NetworkTopology, from: string, to: string): LinkQuality {
  const [a, b] = [from, to].map((box) => {
    const region = ownValue(topology.regions, box);
    return region === undefined ? topology.clients : region;
  });
  if (a === undefined || b === undefined) return localLink;
  return topology.links.find(({ between: [x, y] }) =>
    (x === a && y === b) || (x === b && y === a)
  ) ?? topology.otherwise;
}

/** The longest declared delay of any link, in milliseconds; 0 if none is declared. */
export function delayMsMaxOf(topology: NetworkTopology | undefined): number {
  const all = topology === undefined ? [] : [topology.otherwise, ...topology.links];
  return Math.max(0, ...all.map(({ latency }) => latency?.maxUs ?? 0)) / 1000;
}

/**
 * The longest delay that the usual times of a run suit. A client then waits for ten round trips.
 */
const usualDelayMsMax = 50;

/** The factor by which a run's faults and waits must be lengthened for these delays; at least 1. */
export function slownessOf(topology: NetworkTopology | undefined): number {
  return Math.max(1, Math.ceil(delayMsMaxOf(topology) / usualDelayMsMax));
}
