// Deletes the data of agents that have left the grid without a change, as when a box was restarted
// from an edited file. Neither version of the grid names such an agent, so only the boxes can tell.

import { fieldsOf } from "../../core/data/record.ts";
import { messageOf } from "../../core/error.ts";
import type { BoxId } from "../../core/id.ts";
import type { Transport } from "../../transport/transport.ts";
import { answerMsMax } from "../ask_status.ts";
import { greet, OperatorLink } from "../operator_link.ts";

/** How long a box may take to delete data. */
const deleteMsMax = 30_000;

/** How to reach the boxes. */
export interface BoxAddresses {
  readonly transport: Transport;
  readonly addresses: ReadonlyMap<BoxId, string>;
}

export interface Leftovers {
  /** The boxes that have answered. */
  readonly boxes: readonly BoxId[];
  /** The agents whose data those boxes keep. */
  readonly agents: readonly string[];
  /** Each other box, with the agents whose data it had when a peer last heard from it. */
  readonly silent: ReadonlyMap<BoxId, readonly string[]>;
}

/** @param isNamed Whether the new grid has an agent, whose data must then stay. */
export async function findLeftovers(
  { transport, addresses }: BoxAddresses,
  isNamed: (agent: string) => boolean,
): Promise<Leftovers> {
  const told = new Map<BoxId, unknown>();
  await Promise.all(Array.from(addresses, async ([box, address]) => {
    const options = { transport, address, hello: { steward: true, leftovers: true } };
    // The survey of the change reports a box that is down, or that refuses.
    const hello = await greet(answerMsMax, options).catch(() => undefined);
    if (hello?.box === box && hello.leftovers !== undefined) told.set(box, hello.leftovers);
  }));
  const namesIn = (lists: readonly unknown[]) =>
    [...new Set(lists.flatMap((list) => Array.isArray(list) ? list.map(String) : []))]
      .filter((agent) => !isNamed(agent)).sort();
  const heardOf = (box: BoxId) => namesIn([...told.values()].map((each) => fieldsOf(each)[box]));
  return {
    boxes: [...told.keys()],
    agents: namesIn([...told].map(([box, each]) => fieldsOf(each)[box])),
    silent: new Map(
      addresses.keys().filter((box) => !told.has(box)).map((box) => [box, heardOf(box)]),
    ),
  };
}

/**
 * Asks each box to delete the data of `agents`, and to forget their replicas on other boxes.
 * Returns a line for each box that has not done so.
 */
export async function deleteLeftovers(
  { transport, addresses }: BoxAddresses,
  agents: readonly string[],
): Promise<string[]> {
  const problems = await Promise.all(Array.from(addresses, async ([box, address]) => {
    await using link = new OperatorLink("apply", { transport, address, hello: { steward: true } });
    try {
      await link.hello(answerMsMax);
      const { problem } = await link.call(
        { type: "ovid.deleteLeftovers", agents },
        deleteMsMax,
        (answer) => answer.type === "ovid.deletedLeftovers" ? fieldsOf(answer) : undefined,
      );
      return problem === undefined ? [] : [`${box}: ${problem}`];
    } catch (error) {
      return [`${box}: ${messageOf(error)}`];
    }
  }));
  return problems.flat();
}
