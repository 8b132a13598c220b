// Random schemas go through random writes, deploys and restarts. After each, handlers see what a plain model gives, unless
// the field check has refused the deploy. The check must approve every right edit.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { withParts } from "../../agents/replicated/definitions.ts";
import { describeFields } from "../../core/config/field_report.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { messageOf } from "../../core/error.ts";
import { isRefused } from "../../core/schema/field_check/tally.ts";
import { deriveSeed, seededRandom } from "../../core/random.ts";
import { checkFields } from "../../sim/rehearsal/upgrade/play.ts";
import { meaningOf, withMeaning } from "../../core/meaning/meaning.ts";
import { refusalOn } from "../deploys/deployment.ts";
import { boxes, ChangingCode } from "../rigs/changing_code.ts";
import { type Conversion, drawEdit, dropping, type Edit } from "../rigs/schemas/edits.ts";
import {
  Dice,
  type Field,
  libraries,
  misfit,
  type ObjectShape,
  read,
} from "../rigs/schemas/shapes.ts";
import { searchSize } from "../rigs/search_size.ts";
import { testSeed } from "../rigs/seed.ts";
import type { Fields } from "../../core/data/data.ts";

interface Setting {
  readonly library: string;
  readonly isReplicated: boolean;
  readonly isKeyed: boolean;
  readonly hasSnapshots: boolean;
  readonly hasApply: boolean;
  /** For the canary: deploys go ahead whatever the check says. */
  readonly skipsCheck?: boolean;
}

/** The field that `apply` changes. No edit touches it. */
const visits: Field = { name: "visits", shape: { kind: "number" }, mode: "default", initial: 0 };
const withVisits = ({ fields }: ObjectShape): ObjectShape => ({
  kind: "object",
  fields: [...fields, visits],
});

/** Stands for a step that the author has deleted from `upgrade`, since all entities had taken it. */
const removed: Conversion = (state) => state;

function codeOf(
  setting: Setting,
  shape: ObjectShape,
  steps: readonly Conversion[],
): AgentDefinition {
  const write = z.object({ key: z.string(), name: z.string(), json: z.string() });
  const plain = z.object({ key: z.string() });
  const handler = (act) => (state, message, ctx) => {
    act(state.durable, message, ctx);
    ctx.answer({ type: "is", json: JSON.stringify(state.durable) });
  };
  return defineAgent({
    type: "code",
    version: steps.length + 1,
    ...setting.isKeyed && { keyedBy: "key" },
    protocol: {
      set: write,
      push: write,
      visit: plain,
      get: plain,
      is: z.object({ json: z.string() }),
    },
    requests: { set: "is", push: "is", visit: "is" },
    queries: { get: "is" },
    durable: libraries[setting.library](withVisits(shape)),
    ...steps.some((step) => step !== removed) && {
      upgrade: Object.fromEntries(
        steps.flatMap((step, at) => step === removed ? [] : [[at + 2, step]]),
      ),
    },
    ...setting.hasApply && {
      record: z.object({ by: z.int() }),
      apply: (durable, { by }) => void (durable.visits += by),
    },
    on: {
      set: handler((_, { name, json }, ctx) => ctx.update({ [name]: JSON.parse(json) })),
      push: handler((durable, { name, json }, ctx) =>
        ctx.update({ [name]: [...durable[name] ?? [], JSON.parse(json)] })
      ),
      visit: handler((durable, _, ctx) =>
        setting.hasApply ? ctx.append({ by: 1 }) : ctx.update({ visits: durable.visits + 1 })
      ),
      get: handler(() => {}),
    },
  });
}

class Trial {
  readonly story: string[] = [];
  readonly #setting: Setting;
  readonly #dice: Dice;
  readonly #grid: ChangingCode;
  readonly #boxes: readonly string[];
  readonly #keys: readonly string[];
  /** What each entity has stored, without the defaults that no write has stored yet. */
  readonly #model = new Map<string, Fields>();
  readonly #retired = new Set<string | undefined>();
  #shape: ObjectShape;
  #steps: readonly Conversion[] = [];
  #code: AgentDefinition;

  constructor(setting: Setting, seed: bigint) {
    this.#setting = setting;
    this.#dice = new Dice(seededRandom(seed));
    this.#shape = this.#dice.object(0);
    this.#code = codeOf(setting, this.#shape, []);
    this.#boxes = setting.isReplicated ? boxes : [boxes[0]];
    this.#keys = setting.isKeyed ? ["a", "b", "c"] : ["a"];
    const consensus = this.#dice.pick(["vr", "paxos"]);
    const it = { type: "code", ...setting.isReplicated ? { boxes, consensus } : { box: boxes[0] } };
    const types = { asks: ["set", "push", "visit", "get"], answers: ["is"] };
    this.#grid = new ChangingCode(
      { it },
      this.#code,
      types,
      seed,
      setting.hasSnapshots ? "often" : "never",
    );
    this.#grid.world.runFor(1000);
  }

  run(): void {
    for (let round = 0; round < 5; round++) {
      for (let left = round === 0 ? 6 : this.#dice.upTo(3); left > 0; left--) this.#write();
      if (this.#dice.upTo(3) === 0) this.#restart();
      this.#deploy(drawEdit(this.#dice, this.#shape));
      // Some entities are left to the upgrade in the background.
      for (const key of this.#keys) if (this.#dice.upTo(1) === 0) this.#ask("get", key);
    }
    this.#restart();
    for (const key of this.#keys) this.#ask("get", key);
    assertEquals(this.#grid.noted("replicas.differ"), []);
    assertEquals(this.#grid.world.failures, []);
  }

  #expected(key: string): Fields {
    return read(withVisits(this.#shape), this.#model.get(key) ?? {}) as Fields;
  }

  #ask(type: string, key: string, more: object = {}): void {
    this.story.push(`${type} ${key} ${JSON.stringify(more)}`);
    const json = String(this.#grid.ask("it", { type, key, ...more }, 20_000).json);
    assertEquals(read(withVisits(this.#shape), JSON.parse(json), false), this.#expected(key));
  }

  #write(): void {
    const dice = this.#dice;
    const key = dice.pick(this.#keys);
    const { name, shape } = dice.pick(this.#shape.fields);
    const state = this.#expected(key);
    this.#model.set(key, state);
    if (dice.upTo(4) === 0) {
      state.visits = Number(state.visits) + 1;
      return this.#ask("visit", key);
    }
    const isPush = shape.kind === "list" && dice.upTo(1) === 0;
    const value = dice.value(isPush ? shape.of : shape);
    state[name] = read(shape, isPush ? [...state[name] ?? [], value] : value);
    this.#ask(isPush ? "push" : "set", key, { name, json: JSON.stringify(value) });
  }

  #restart(): void {
    for (const box of this.#boxes) {
      const isGraceful = this.#dice.upTo(1) === 0;
      this.story.push(`${isGraceful ? "stop" : "crash"} and start ${box}`);
      if (isGraceful) this.#grid.stop(box);
      // The next start crashes it, perhaps in the middle of its upgrade.
      if (this.#dice.upTo(2) === 0) this.#grid.start(box, this.#code, this.#dice.upTo(5));
      this.#grid.start(box, this.#code);
    }
  }

  #deploy(edit: Edit): void {
    const { kind, shape, intent } = edit;
    const clean = dropping([...this.#retired]);
    const upgrade = edit.upgrade ? (state) => edit.upgrade(clean(state)) : (state) => state;
    const kept = kind === "remove upgrade" ? this.#steps.map(() => removed) : this.#steps;
    const steps = edit.upgrade === undefined ? kept : [...kept, upgrade];
    const code = codeOf(this.#setting, shape, steps);
    const refusal = this.#setting.skipsCheck ? "" : this.#refusalOf(code);
    this.story.push(
      `${refusal ? "refused" : "approved"}: ${kind}`,
      `version ${code.version}: ${JSON.stringify(shape)}`,
    );
    if (refusal !== "") return assert(!edit.isRight, `a right edit was refused: ${refusal}`);
    for (const [key, state] of this.#model) {
      const seen = read(shape, upgrade(state));
      assertEquals(seen, read(shape, intent(state)), "a harmful edit was approved");
      assert(!JSON.stringify(seen).includes(misfit), "a harmful edit was approved");
      this.#model.set(key, { ...upgrade(state), ...seen });
    }
    if (edit.retired !== undefined) this.#retired.add(edit.retired);
    [this.#shape, this.#steps, this.#code] = [shape, steps, code];
    this.#restart();
    // The entities store their defaults meanwhile.
    this.#grid.world.runFor(3000);
  }

  /** Empty if both the boxes and `ovid check --data` approve. */
  #refusalOf(code: AgentDefinition): string {
    const { world, world: { grid } } = this.#grid;
    const next = { grid, definitions: withParts(new Map([["code", code]]), grid) };
    let reports;
    try {
      reports = checkFields(world, grid.boxes, next);
    } catch (error) {
      return messageOf(error);
    }
    assertEquals(reports.map(({ entities }) => entities), [this.#model.size]);
    const stored = withMeaning(undefined, meaningOf(this.#code));
    return [
      ...reports.filter(isRefused).map(describeFields),
      ...grid.boxes.flatMap((box) => refusalOn(world, box, stored, code) ?? []),
    ].join("\n");
  }
}

/** Runs trials with each combination of the other settings, and returns the lines of their stories. */
function search(
  given: Pick<Setting, "library" | "isReplicated" | "skipsCheck">,
  runs: number,
): string[] {
  return Array.from({ length: runs }, (_, run) => {
    const [isKeyed, hasSnapshots, hasApply] = [1, 2, 4].map((bit) => (run & bit) > 0);
    const setting = { ...given, isKeyed, hasSnapshots, hasApply };
    const name = `run ${run} of ${JSON.stringify(setting)}`;
    const trial = new Trial(setting, deriveSeed(BigInt(testSeed), name));
    try {
      trial.run();
    } catch (cause) {
      throw new Error(
        [`OVID_SEED=${testSeed}, ${name}`, ...trial.story, messageOf(cause)].join("\n"),
        { cause },
      );
    }
    return trial.story;
  }).flat();
}

for (const library of Object.keys(libraries)) {
  for (const isReplicated of [false, true]) {
    const place = isReplicated ? "boxes" : "box";
    Deno.test(`handlers see what a model gives, or the check refuses: ${library} on ${place}`, () => {
      const lines = search(
        { library, isReplicated },
        isReplicated ? searchSize(8, 80) : searchSize(32, 400),
      );
      for (const verdict of ["approved", "refused"]) {
        assert(lines.some((line) => line.startsWith(verdict)), `no edit was ${verdict}`);
      }
    });
  }
}

Deno.test("without the field check, some deploy harms the data", () => {
  const unchecked = { library: "zod", isReplicated: false, skipsCheck: true };
  assertThrows(() => search(unchecked, 32), Error, "a harmful edit was approved");
});
