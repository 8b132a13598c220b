// One run of the property test of rows. It compares what handlers and lists read with a plain model, among steps that
// throw, flushes, crashes, failovers, deploys, purges, restores, moves and changes of shards.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { headKeyOf, isOwnedKey } from "../../../core/contract/owned_keys.ts";
import { awaitsPurge } from "../../../core/host/collections/purge.ts";
import { pick, type Random, randomInteger } from "../../../core/random.ts";
import { keysIn } from "../../../core/store.ts";
import {
  type Place,
  type Placement,
  restartMsMax,
  SimulatedPlacement,
} from "../lists/placements.ts";
import { drawRead, drawRow, drawScript, Owner } from "./model.ts";
import { collections, firstCode, type Operation, ownersOf, shiftOf } from "./owners.ts";
import { Lister } from "./lister.ts";
import { findRows, Queries } from "./queries.ts";

/** Keys of entities that sort before and after the owned keys. Some are prefixes of others. */
const keys = ["a", "a ", "", "\\", "\x7f", "é"];

const readAll = collections.flatMap((name) => [["count", name], ["list", name, { limit: 500 }]]);

interface Backup {
  readonly restore: () => void;
  readonly owners: ReadonlyMap<string, Owner>;
  readonly version: number;
}

const copyOf = (owners: ReadonlyMap<string, Owner>, shift = 0) =>
  new Map(Array.from(owners, ([key, owner]) => [key, owner.copy(shift)]));

export class Trial {
  /** The situations that the run has been in. */
  readonly reached = new Set<string>();
  readonly #random: Random;
  readonly #placement: Placement;
  readonly #tell: (line: string) => void;
  readonly #lister: Lister;
  #owners = new Map(keys.map((key) => [key, new Owner()]));
  /** The latest backup of the present grid. */
  #backup: Backup | undefined;
  #rows = 0;
  #code = firstCode;

  /** @param tell Gets a line for each move. */
  constructor(random: Random, place: Place, tell = (_line: string) => {}) {
    this.#random = random;
    this.#placement = place(ownersOf(firstCode), random);
    this.#tell = tell;
    this.#lister = new Lister(this.#placement, tell, (query) => this.#find(query).length === 0);
  }

  play(moves: number): void {
    // These grids found their groups only in the first start, so no crash may come before that.
    this.#read(keys[0], readAll);
    for (let move = 1; move <= moves; move++) {
      this.#move();
      if (move % Math.ceil(moves / 3) === 0) this.#change();
    }
    this.#checkAll();
    this.#checkReserved();
    this.#checkPurged();
  }

  #move(): void {
    const chance = this.#random();
    if (chance < 0.38) this.#write();
    else if (chance < 0.43) this.#interrupt();
    else if (chance < 0.5) this.#read();
    else if (chance < 0.62) this.#list();
    else if (chance < 0.72) this.#count();
    else if (chance < 0.84) this.#note("a disturbance").disturb();
    else if (chance < 0.91) this.#placement.wait(randomInteger(this.#random, 1, 5));
    else if (chance < 0.97) this.#backUpOrRestore();
    else this.#deploy();
  }

  /** Notes a situation, and whether a purge is pending in it. */
  #note(what: string): Placement {
    this.#tell(what);
    this.reached.add(what);
    if (this.#placement.copies().flat().some(awaitsPurge)) this.reached.add(`${what} in a purge`);
    return this.#placement;
  }

  #send(messages) {
    for (const message of messages) this.#tell(JSON.stringify(message));
    return this.#placement.send(messages);
  }

  #drawKey(): string {
    return pick(this.#random, keys.slice(0, this.#random() < 0.5 ? 2 : undefined));
  }

  #drawScript(key: string): Operation[] {
    return drawScript(this.#random, this.#owners.get(key), () => this.#drawRow());
  }

  #drawRow(): object {
    return drawRow(this.#random, ++this.#rows);
  }

  /** Sends several scripts at once, so that a leader runs some before it has committed the others. */
  #write(): void {
    const random = this.#random;
    const key = this.#drawKey();
    const owner = this.#owners.get(key);
    const count = pick(random, [1, 1, 3]);
    const requests = Array.from({ length: count }, () => ({
      type: "write",
      key,
      operations: this.#drawScript(key),
      end: random() < 0.15 ? "throw" : count > 1 ? "count" : "return",
    }));
    const done = this.#send(requests).map((answer, at) => ({ ...requests[at], answer }))
      .filter(({ end, answer }) => end !== "throw" || assertEquals(answer.type, "ovid.failed"));
    for (
      const { operations, end, answer } of done.sort((a, b) => a.answer.serial - b.answer.serial)
    ) {
      const { serial } = owner;
      const expected = [owner.run(operations), serial];
      assertEquals([answer.results, answer.serial], expected, resultsOf("write", answer));
      if (end === "count") [owner.exists, owner.serial] = [true, serial + 1];
    }
  }

  /**
   * Crashes all boxes during a write that changes only rows. It must count wholly or not at all,
   * and it must count if a query, a list or a count has shown it.
   */
  #interrupt(): void {
    const [random, placement] = [this.#random, this.#placement];
    if (!(placement instanceof SimulatedPlacement)) return this.#write();
    const { world } = placement;
    const key = this.#drawKey();
    const row = this.#drawRow();
    const operations = [...this.#drawScript(key), ["put", "log", "last", row]];
    const probe = { type: "read", key, operations: [["get", "log", "last"]] };
    // The row has the highest number so far, so this search finds no other.
    const search = `text ${this.#rows}`;
    const watch = pick(random, [
      probe,
      probe,
      { type: "ovid.list", rows: "log", where: { key, id: "last" } },
      { type: "ovid.list", rows: "log", search },
      { type: "ovid.count", rows: "log", where: { key }, search },
      { type: "ovid.count", rows: "log", search },
    ]);
    const hasRow = (answer) => answer.count > 0 || JSON.stringify(answer).includes(row.text);
    // The agent is running once it has answered, and no planned restart is left.
    placement.wait(restartMsMax);
    this.#send([probe]);
    this.#tell(`a crash during ${JSON.stringify({ key, operations, watch })}`);
    let [isShown, isOver] = [false, false];
    const ask = (message, then) => world.operator.ask("items", message, then);
    const asked = [ask({ type: "write", key, operations, end: "return" }, () => isShown = true)];
    const askAgain = () => {
      if (isOver) return;
      asked.push(ask(watch, (answer) => {
        if (hasRow(answer)) isShown = true;
        else world.at(world.now + 0.1, askAgain);
      }));
    };
    askAgain();
    const crashAt = world.now + pick(random, [0.3, 1, 3, 100]) * random();
    world.at(crashAt, () => {});
    world.runUntil(() => isShown || world.now >= crashAt);
    for (const giveUp of asked) giveUp();
    isOver = true;
    placement.crashAll();
    const isKept = hasRow(this.#send([probe])[0]);
    assert(isKept || !isShown, "a row that a client has seen survives a crash");
    this.reached.add(isKept ? "a crash that keeps a write" : "a crash that loses a write");
    if (isKept) this.#owners.get(key).run(operations);
    this.#read(key, readAll);
  }

  #read(key = pick(this.#random, keys), operations?): void {
    const owner = this.#owners.get(key);
    operations ??= [0, 1, 2].map(() => drawRead(this.#random, owner));
    const [answer] = this.#send([{ type: "read", key, operations }]);
    assertEquals(answer.results, owner.run(operations), resultsOf("query", answer));
  }

  #drawQueries(): Queries {
    return new Queries(this.#random, this.#owners, this.#code);
  }

  #find(query) {
    return findRows(this.#owners, this.#code, query).map(({ key, id, row }) => ({ key, id, row }));
  }

  /**
   * Reads all pages of a list of rows. Each has only rows that it should find at that time, and
   * together they have each row that has stayed the same, once and in order.
   */
  #list(query = this.#drawQueries().list(), afterFirstPage = () => {}): void {
    const random = this.#random;
    this.#note("a list");
    const all = this.#find(query);
    const limit = 1 + Math.floor((all.length + 1) * (0.1 + random() ** 2));
    const offset = random() < 0.1 ? randomInteger(random, 0, all.length) : 0;
    const found = [];
    for (let after, pages = 0; pages === 0 || after !== undefined; pages++) {
      assert(pages < 200, "a list of rows ends");
      if (pages === 1) afterFirstPage();
      if (pages > 0 && random() < 0.1) this.#placement.disturb();
      if (pages > 0 && offset === 0 && random() < 0.15) this.#write();
      if (pages > 0) this.reached.add("a list of several pages");
      const page = this.#lister.page({ ...query, limit, ...pages === 0 ? { offset } : { after } });
      const present = new Map(this.#find(query).map((item) => [item.row.text, item]));
      const expected = page.items.map(({ row }) => present.get(row.text));
      assertEquals([page.items, page.failed], [expected, undefined], "a page of rows");
      after = page.next;
      assert(after === undefined || page.items.length === limit, "only the last page is short");
      found.push(...page.items);
    }
    const textsOf = (items) => new Set(items.map(({ row }) => row.text));
    const stable = textsOf(all).intersection(textsOf(this.#find(query)));
    const isStable = ({ row }) => stable.has(row.text);
    assertEquals(found.filter(isStable), all.slice(offset).filter(isStable), "a list of rows");
  }

  #count(query = this.#drawQueries().count()): void {
    this.#note("a count");
    const { by, sum } = query;
    const all = findRows(this.#owners, this.#code, query).map(({ fields }) => fields);
    const found = this.#lister.count(query);
    if (sum !== undefined) {
      const numbers = all.map((fields) => fields[sum]).filter((each) => typeof each === "number");
      return assertEquals(found.sum, Math.sumPrecise(numbers) + 0, "a sum of rows");
    }
    if (by === undefined) return assertEquals(found.count, all.length, "a count of rows");
    const groups = Map.groupBy(all.flatMap((fields) => fields[by]), (value) => value);
    const counts = new Map(Array.from(groups, ([value, { length }]) => [value, length]));
    assertEquals(found.counts, counts, "a count of rows by a field");
  }

  #deploy(): void {
    const { version, isReindexed } = this.#code;
    const random = this.#random;
    const code = this.#code = {
      version: version + Number(random() < 0.7),
      isReindexed: isReindexed !== random() < 0.4,
    };
    this.#note("a deploy").deploy(ownersOf(code));
    this.#owners = copyOf(this.#owners, shiftOf(code.version) - shiftOf(version));
    if (random() < 0.5) this.#list();
  }

  #backUpOrRestore(): void {
    if (this.#backup === undefined) {
      const restore = this.#note("a backup").backUp();
      this.#backup = { restore, owners: copyOf(this.#owners), version: this.#code.version };
      return;
    }
    const { restore, owners, version } = this.#backup;
    this.#note(version < this.#code.version ? "a restore of an earlier version" : "a restore");
    restore();
    this.#backup = undefined;
    this.#owners = copyOf(owners, shiftOf(this.#code.version) - shiftOf(version));
    this.#checkAll();
  }

  #change(): void {
    let isDue = true;
    const change = () => {
      if (isDue && this.#note("a change of the grid").change()) this.#backup = undefined;
      isDue = false;
    };
    this.#list(undefined, change);
    change();
    this.#checkAll();
  }

  /** Reads all rows. No list or count of entities may take a row for one. */
  #checkAll(): void {
    for (const key of keys) this.#read(key, readAll);
    for (const rows of collections) this.#count({ rows });
    const existing = keys.filter((key) => this.#owners.get(key).exists).sort();
    const [{ items, why }] = this.#send([{ type: "ovid.entities" }]);
    assertEquals(items?.map(({ key }) => key).sort(), existing, why ?? "the list of entities");
    for (const filter of [{}, { where: { serial: { not: -1 } } }]) {
      const { items } = this.#lister.page({ ...filter, limit: 100 });
      assertEquals(items.map(({ key }) => key).sort(), existing, "the list of entities");
      assertEquals(this.#lister.count(filter).count, existing.length, "the count of entities");
    }
  }

  /** No request can name a key that an entity owns. */
  #checkReserved(): void {
    const key = headKeyOf(this.#drawKey());
    const [{ why }] = this.#send([{ type: "write", key, operations: [["drop"]], end: "count" }]);
    assertMatch(String(why), /Ovid keeps for its own keys/, "a key that an entity owns is refused");
  }

  /** After the purge, no replica has the text of a deleted row. After that of all entities, none has an owned key. */
  #checkPurged(): void {
    const live = [...this.#owners.values()].flatMap(({ collections }) => [...collections.values()])
      .flatMap(({ rows }) => [...rows.values()]).flatMap(({ text }) => numberIn(text));
    const stored = this.#ownedTexts().flatMap(numberIn);
    assertEquals(stored.sort(), live.sort(), "the rows that are stored after the purge");
    this.#send(keys.map((key) => ({ type: "write", key, operations: [["drop"]], end: "return" })));
    assertEquals(this.#ownedTexts(), [], "the keys that are stored after the last purge");
  }

  /** The values of all owned keys, once the purge is over and all replicas have caught up. */
  #ownedTexts(): string[] {
    const placement = this.#placement;
    // The purge pauses while a flush is due, as at the end of an upgrade.
    for (let round = 0; round < 4 || (round < 60 && !this.#isSettled()); round++) {
      placement.wait(1000);
      placement.flush?.();
    }
    return placement.copies().flatMap((copies) => {
      const [first, ...others] = copies.map(({ rows }) =>
        keysIn(rows, "entity").filter(isOwnedKey).toArray()
      );
      for (const other of others) assertEquals(other, first, "the owned keys of two replicas");
      const reader = placement.store?.() ?? copies[0].rows;
      return first.map((key) => reader.get("entity", key));
    });
  }

  #isSettled(): boolean {
    return this.#placement.copies().every((copies) =>
      copies.every((data) => !awaitsPurge(data) && data.position === copies[0].position)
    );
  }
}

const resultsOf = (what: string, { why = "" }): string => `the results of a ${what} ${why}`;

const numberIn = (text: string): string[] => text.match(/text \d+\./) ?? [];
