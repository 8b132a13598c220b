// One seed's chain of deploys, on one simulated box or on three. Before each start, the box's stored meanings are
// compared with the code, as on a real box. A deploy must be refused and change nothing, or else keep every balance.

import { assert, assertEquals } from "@std/assert";
import { readOnlyStorage } from "../../agents/field_check.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { confirmed } from "../../agents/stored_contents.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { agentsOf, byPresentNames } from "../../core/grid/grid.ts";
import { meaningOf, type Meanings, withMeaning } from "../../core/meaning/meaning.ts";
import { suspicionsOf, suspicionsOfFormat7 } from "../../core/meaning/misreading.ts";
import { ownerOf } from "../../core/meaning/owner_of.ts";
import { seededRandom } from "../../core/random.ts";
import { boxes, ChangingCode } from "../rigs/changing_code.ts";
import { Dice } from "../rigs/schemas/shapes.ts";
import { type Code, definitionOf, drawCode, rightEdits, wrongEdits } from "./edits.ts";

const deploys = 4;

export class Trial {
  readonly story: string[] = [];
  readonly #dice: Dice;
  readonly #compare: typeof suspicionsOf;
  readonly #grid: ChangingCode;
  readonly #boxes: readonly string[];
  readonly #meanings = new Map<string, Meanings | undefined>();
  readonly #euros = new Map<string, number>();
  #code: Code;
  /** The edits that were possible at the last deploy. */
  #possible: readonly string[] | undefined;

  /** @param compare A canary has a flawed one. */
  constructor(seed: number, compare = suspicionsOf) {
    const dice = this.#dice = new Dice(seededRandom(BigInt(seed)));
    this.#compare = compare;
    this.#code = drawCode(dice);
    // Three boxes take ten times as long.
    this.#boxes = seed % 8 === 0 ? boxes : [boxes[0]];
    const it = { type: "code", ...this.#boxes.length > 1 ? { boxes } : { box: boxes[0] } };
    const definition = definitionOf(this.#code);
    const types = { asks: ["add"], answers: ["has"] };
    const snapshots = dice.pick(["often", "never"] as const);
    this.#grid = new ChangingCode({ it }, definition, types, BigInt(seed), snapshots);
    // Ovid 0.6.0 has recorded no meanings.
    if (dice.upTo(3) === 0) this.story.push("data of 0.6.0: at first");
    else for (const box of this.#boxes) this.#record(box, definition);
    this.#grid.world.runFor(300);
  }

  run(): void {
    this.#add("ann", 5);
    for (let round = 0; round < deploys; round++) {
      this.#add(this.#dice.pick(["ann", "bob"]), 1 + this.#dice.upTo(8));
      this.#deploy(`name${round}`);
      for (const user of this.#euros.keys()) this.#add(user, 0);
    }
    assertEquals(this.#grid.world.failures, []);
  }

  #add(user: string, euros: number): void {
    const { keyedBy, owner } = this.#code;
    const key = keyedBy === undefined ? "ann" : user;
    const expected = (this.#euros.get(key) ?? 0) + euros;
    this.#euros.set(key, expected);
    const answer = this.#grid.ask("it", { type: "add", [owner]: key, team: "red", euros }, 20_000);
    assertEquals(answer.euros, expected, `the balance of ${key} is wrong`);
    assertEquals(answer.stale, [], `${key} has stale values`);
  }

  /** Prefers an edit that the last one has made possible, since such pairs would be rare otherwise. */
  #drawEdit(name: string): { readonly kind: string; readonly code: Code } {
    const dice = this.#dice;
    const possible = Object.entries({ ...rightEdits, ...wrongEdits }).flatMap(([kind, edit]) => {
      const change = edit(this.#code, name, dice);
      return change === undefined ? [] : [{ kind, code: { ...this.#code, ...change } }];
    });
    const fresh = possible.filter(({ kind }) => this.#possible?.includes(kind) === false);
    this.#possible = possible.map(({ kind }) => kind);
    if (fresh.length > 0 && dice.upTo(3) > 0) return dice.pick(fresh);
    const edits = dice.pick([rightEdits, rightEdits, rightEdits, wrongEdits]);
    return dice.pick(possible.filter(({ kind }) => kind in edits));
  }

  #deploy(name: string): void {
    const { kind, code } = this.#drawEdit(name);
    const definition = definitionOf(code);
    // Nothing records a field that leaves with the step from 0.6.0, so the model does not bring it back.
    const removed = this.#meanings.size === 0 ? undefined : code.removed;
    const { world } = this.#grid;
    this.story.push(`${kind}: ${JSON.stringify(code)}`);
    for (const box of this.#boxes) {
      world.crash(box);
      const refusal = this.#refusalOf(box, definition);
      if (refusal !== undefined) {
        this.story.push(`refused: ${refusal}`);
        assert(kind in wrongEdits, "a right edit was refused");
        assertEquals(box, this.#boxes[0], "the first box refuses");
        if (this.#boxes.length > 1) {
          world.runFor(3000);
          this.#add("ann", 1);
        }
        return this.#grid.start(box, definitionOf(this.#code), 300);
      }
      this.#grid.start(box, definition, 300);
      this.#record(box, definition);
    }
    // The manual says to wait for the end of an upgrade.
    if (code.version > this.#code.version) world.runFor(this.#boxes.length > 1 ? 3000 : 1500);
    this.#code = { ...code, removed };
  }

  #record(box: string, definition: AgentDefinition): void {
    this.#meanings.set(box, withMeaning(this.#meanings.get(box), meaningOf(definition)));
  }

  #refusalOf(box: string, definition: AgentDefinition): string | undefined {
    const stored = this.#meanings.get(box);
    const { version, keyedBy } = this.#code;
    const suspicions = stored === undefined
      ? suspicionsOfFormat7({ version, keyedBy }, meaningOf(definition))
      : this.#compare(stored, meaningOf(definition));
    if (suspicions.length === 0) return undefined;
    const { world, world: { grid } } = this.#grid;
    const definitions = withParts(new Map([["code", definition]]), grid);
    const disk = world.dataOn(box);
    const before = JSON.stringify([...disk.images()]);
    const entry = agentsOf(grid, box).find((each) => ownerOf(each, definitions));
    const image = byPresentNames(disk.images(), grid).get(entry.id);
    const data = { image, storage: readOnlyStorage(disk.stores) };
    const found = confirmed(suspicions, entry, { grid, definitions }, data);
    assertEquals(JSON.stringify([...disk.images()]), before, "the check has changed the data");
    return found;
  }
}

/** Runs some seeds, and returns the lines of their stories. */
export function search(first: number, count: number, compare = suspicionsOf): string[] {
  return Array.from({ length: count }, (_, at) => {
    const trial = new Trial(first + at, compare);
    try {
      trial.run();
    } catch (cause) {
      const repeat = `deno run -A tests/deploys/search.ts --from ${first + at} --seeds 1`;
      throw new Error([String(cause), ...trial.story, repeat].join("\n"), { cause });
    }
    return trial.story;
  }).flat();
}
