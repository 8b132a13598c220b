// Follows the rows of one collection with `feed`, as a live page does: it lists some entities,
// subscribes from the page's cursor, and reconnects at random. Whenever a later list has the
// reader's own cursor, it must have the reader's own rows too.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { RowId } from "../../core/contract/rows.ts";
import { positionsIn } from "../../core/messages/changes.ts";
import { missed } from "../../core/messages/events.ts";
import { resultType } from "../../core/messages/inspection.ts";
import { listCall } from "../../core/messages/list_calls.ts";
import type { RowList } from "../../core/messages/list_types.ts";
import type { RowEvent } from "../../core/messages/subscribing.ts";
import { withoutTags } from "../../core/contract/tags.ts";
import { deriveSeed, pick, type Random, randomInteger, seededRandom } from "../../core/random.ts";
import type { Stage } from "../search/scenario.ts";
import { brokenPromise } from "../world/failure.ts";
import { ReaderCopy } from "./reader_copy.ts";
import type { AgentDefinition } from "../../core/contract/definition.ts";
import { rowTextsOf } from "./row_texts.ts";
import { instanceOf } from "./row_samples.ts";
import type { LocatedAgent } from "./work_checks.ts";
import { parsePosition } from "../../core/host/collections/change_log.ts";

/** The longest pause between two moves while faults last, and the pause after them. */
const pauseMs = { faultsMax: 600, healed: 100 };

const readersMax = 3;

/** After the faults, a reader is excused once so many lists in a row have found its rows changing. */
const busyListsMax = 5;

interface WatchedFeed {
  readonly agent: string;
  readonly rows: string;
  /** The keys of the entities that have rows now. */
  keys(): readonly string[];
}

interface FeedReader {
  readonly keys: readonly string[];
  readonly copy: ReaderCopy;
  /** The events that wait while the reader lists an entity again. The first is its `ovid.missed`. */
  readonly waiting: RowEvent[];
  /** The cursor after the last event that it has received. */
  cursor: string;
  close(): void;
  /** After the faults: the cursor of the latest list, and how often that has changed. */
  last?: { readonly cursor: string | undefined; readonly changes: number };
}

/** A watch for each collection that has a feed in all versions of its agent. */
export function feedWatchesOf(
  stage: Stage<string>,
  agents: readonly (readonly [name: string, definition: AgentDefinition])[],
  runners: () => readonly LocatedAgent[],
): FeedWatch[] {
  return [...Map.groupBy(agents, ([name]) => name)].flatMap(([agent, versions]) => {
    const definitions = [...new Set(versions.map(([, definition]) => definition))];
    const keys = () =>
      runners().filter((each) => each.agent === agent)
        .flatMap((each) => [...rowTextsOf(instanceOf(stage.world, each)).keys()]);
    return Object.keys(definitions[0]?.rows ?? {})
      .filter((rows) => definitions.every((each) => each.rows?.[rows]?.feed))
      .map((rows) => new FeedWatch(stage, { agent, rows, keys }));
  });
}

class FeedWatch {
  readonly feed: WatchedFeed;
  readonly #stage: Stage<string>;
  readonly #random: Random;
  readonly #readers = new Set<FeedReader>();
  #phase: "faults" | "healed" | "finishing" = "faults";

  constructor(stage: Stage<string>, feed: WatchedFeed) {
    this.feed = feed;
    this.#stage = stage;
    this.#random = seededRandom(deriveSeed(stage.world.seed, `feed of ${feed.agent} ${feed.rows}`));
    this.#pause();
  }

  heal(): void {
    this.#phase = "healed";
  }

  /** Begins the final comparisons, and returns whether each reader has passed its own. */
  finish(): boolean {
    if (this.#phase === "healed") {
      this.#phase = "finishing";
      for (const reader of this.#readers) this.#compareLast(reader);
    }
    return this.#readers.size === 0;
  }

  #pause(): void {
    const { world } = this.#stage;
    world.at(world.now + randomInteger(this.#random, 1, pauseMs.faultsMax), () => {
      if (this.#phase !== "faults") return;
      const reader = pick(this.#random, [...this.#readers]);
      const chance = this.#random();
      if (reader === undefined || (chance < 0.2 && this.#readers.size < readersMax)) this.#add();
      else if (chance < 0.5) this.#reconnect(reader);
      else this.#compare(reader, () => {});
      this.#pause();
    });
  }

  #add(): void {
    const all = this.feed.keys();
    const keys = [...new Set([0, 1].flatMap(() => pick(this.#random, all) ?? []))];
    if (keys.length === 0) return;
    this.#list(keys, (page) => {
      if (page?.cursor === undefined || this.#phase === "finishing") return;
      if (this.#readers.size === readersMax) return;
      const copy = new ReaderCopy();
      copy.replace(keys, page.rows);
      const reader: FeedReader = { keys, copy, waiting: [], cursor: page.cursor, close() {} };
      this.#readers.add(reader);
      this.#subscribe(reader);
    });
  }

  #subscribe(reader: FeedReader): void {
    const { agent, rows } = this.feed;
    const wanted = { rows, keys: reader.keys, after: reader.cursor };
    reader.close = this.#stage.world.operator.subscriptionsTo(agent).follow(wanted, {
      started() {},
      deliver: (event) => this.#receive(reader, event as AnyMessage & RowEvent),
      failed: (why) => this.#fail(reader, `is refused: ${why}`),
    }).end;
  }

  #reconnect(reader: FeedReader): void {
    reader.close();
    this.#subscribe(reader);
  }

  #drop(reader: FeedReader): void {
    reader.close();
    this.#readers.delete(reader);
  }

  #receive(reader: FeedReader, event: RowEvent): void {
    if (event.type !== missed.type && !isAfter(event, reader.cursor, this.feed.rows)) {
      this.#fail(reader, `gets a change twice, or out of order: ${describe(event)}`);
    }
    reader.cursor = event.cursor;
    this.#stage.count(event.type === missed.type ? "feed gaps" : "feed changes");
    if (reader.waiting.push(event) === 1) this.#applyWaiting(reader);
  }

  #applyWaiting(reader: FeedReader): void {
    const { waiting, copy } = reader;
    for (let event; (event = waiting[0]) !== undefined; waiting.shift()) {
      if (event.type !== "ovid.missed") {
        copy.apply(event);
        continue;
      }
      const keys = [event.key];
      return this.#list(keys, (page) => {
        if (page === undefined) return this.#drop(reader);
        copy.replace(keys, page.rows);
        waiting.shift();
        this.#applyWaiting(reader);
      });
    }
  }

  /** Calls `then` with the cursor of a new list, or without one if the reader was compared. */
  #compare(reader: FeedReader, then: (differentCursor?: string) => void): void {
    const { rows } = this.feed;
    const placeOf = (cursor: string) => [...positionsIn(cursor, rows, reader.keys)].join();
    // Rows come as they are when they are read. Only a reader that was there before the list cannot be ahead of it.
    const before = reader.waiting.length === 0 ? reader.cursor : undefined;
    this.#list(reader.keys, (page) => {
      if (page?.cursor === undefined) return this.#drop(reader);
      if (reader.cursor !== before || placeOf(page.cursor) !== placeOf(before)) {
        return then(page.cursor);
      }
      const difference = reader.copy.differenceFrom(page.rows);
      if (difference !== undefined) this.#fail(reader, `has had all changes, but ${difference}`);
      this.#stage.count("feeds checked");
      then();
    });
  }

  #compareLast(reader: FeedReader): void {
    const { world } = this.#stage;
    this.#compare(reader, (cursor) => {
      const changes = (reader.last?.changes ?? 0) + Number(cursor !== reader.last?.cursor);
      reader.last = { cursor, changes };
      if (cursor === undefined || changes > busyListsMax) return this.#drop(reader);
      world.at(world.now + pauseMs.healed, () => this.#compareLast(reader));
    });
  }

  /** Gives `then` undefined if the rows do not fit into one page, or one cannot be read. */
  #list(keys: readonly string[], then: (page: RowList | undefined) => void): void {
    const { agent, rows } = this.feed;
    const options = { rows, key: { in: keys }, limit: 1000, partial: true };
    const call = listCall(options, (why) => new Error(why));
    const advance = (step: ReturnType<typeof call.next>): void => {
      if (step.done) {
        const page = step.value as RowList;
        return then(page.next === undefined && page.failed === undefined ? page : undefined);
      }
      this.#stage.world.operator.ask(agent, step.value, (answer) => {
        const { type, ...result } = withoutTags(answer);
        if (type === resultType) advance(call.next(result));
        else throw brokenPromise(`the list of ${agent} rows "${rows}" has failed: ${answer.why}`);
      });
    };
    advance(call.next());
  }

  #fail({ keys }: FeedReader, problem: string): never {
    const { agent, rows } = this.feed;
    throw brokenPromise(`a reader of ${agent} rows "${rows}" of ${keys.join(", ")} ${problem}`);
  }
}

/** Whether an event is further on in the log of its entity than a cursor. */
function isAfter({ key, cursor }: RowEvent, earlier: string, rows: string): boolean {
  const [own, other] = [cursor, earlier]
    .map((each) => parsePosition(positionsIn(each, rows, [key]).get(key) ?? "")?.place);
  if (own === undefined || other === undefined) return false;
  return (own.chunk - other.chunk || own.count - other.count) > 0;
}

const describe = ({ type, key, ...rest }: RowEvent & { readonly id?: RowId }): string =>
  `${type} of ${key} ${JSON.stringify(rest.id ?? "")}`;
