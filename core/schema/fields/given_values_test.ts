// What a handler gives is stored, or its step fails; and a field of stored data is never its mistake. Random schemas get
// random values, some with one mistake, and a model that knows only the forms says what must happen.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { rig } from "../../../sim/rig/rig.ts";
import {
  defaultNumber,
  drawForm,
  drawValue,
  type Form,
  formLibraries,
  schemaOfForm,
} from "../../../tests/rigs/schemas/forms.ts";
import { Dice } from "../../../tests/rigs/schemas/shapes.ts";
import { testSeed } from "../../../tests/rigs/seed.ts";
import { defineAgent } from "../../definitions/define.ts";
import { messageOf } from "../../error.ts";
import { seededRandom } from "../../random.ts";
import { defineWorkflow } from "../../workflow/define.ts";

type Visit = (object, form: Form & { kind: "object" }, isHidden: boolean) => object;

/**
 * Copies a value, and gives `visit` each new object. With `from`, the items of a long list before that index stay the
 * same objects. `isHidden` is set below a function that prepares the value.
 */
function mapObjects(form: Form, value, visit: Visit, from = 0, isHidden = false) {
  const inner = (each: Form, part) => mapObjects(each, part, visit, 0, isHidden);
  switch (form.kind) {
    case "number":
      return value;
    case "union":
      return inner(form.options[value.tag], value);
    case "object": {
      const copy = { ...value };
      for (const { name, form: each } of form.fields) {
        if (name in copy) copy[name] = inner(each, copy[name]);
      }
      return visit(copy, form, isHidden);
    }
    case "long":
      return value.map((part, at) => at < from ? part : inner(form.of, part));
    case "list":
    case "tuple":
      return value.map((part) => inner(form.of, part));
    case "record":
      return Object.fromEntries(
        Object.entries(value).map(([k, part]) => [k, inner(form.of, part)]),
      );
    case "Map":
      return new Map([...value].map(([key, part]) => [key, inner(form.of, part)]));
    case "Set":
      return new Set([...value].map((part) => inner(form.of, part)));
    default:
      return mapObjects(form.of, value, visit, 0, isHidden || form.kind === "prepared");
  }
}

const namesOf = (form: Form & { kind: "object" }, mode: string): string[] =>
  form.fields.filter((field) => field.mode === mode).map(({ name }) => name);

const withDefaults = (form: Form, value) =>
  mapObjects(form, value, (object, own) => ({
    ...Object.fromEntries(namesOf(own, "default").map((name) => [name, defaultNumber])),
    ...object,
  }));

/** A strict object cannot be sent with a field that its receiver would refuse. */
const asSent = (form: Form, value) =>
  mapObjects(form, value, (object, own) => {
    for (const name of own.isStrict ? namesOf(own, "late") : []) delete object[name];
    return object;
  });

/** Changes a copy as a handler would, and may make one mistake. Returns the field that the error must name. */
function edit(dice: Dice, form: Form, value, mayReset: boolean): [value: unknown, wrong?: string] {
  const kind = dice.pick(["none", "none", "typo", mayReset ? "reset" : "typo"]);
  const from = dice.pick([0, 77]);
  let count = 0;
  mapObjects(form, value, (object) => (count++, object), from);
  let left = dice.upTo(count - 1);
  let wrong: string | undefined;
  const edited = mapObjects(form, value, (object, own) => {
    const [name] = namesOf(own, "default");
    if (name !== undefined && dice.upTo(1) === 0) object[name] = dice.upTo(99);
    else if (name !== undefined && dice.upTo(2) === 0) delete object[name];
    if (left-- !== 0 || kind === "none") return object;
    wrong = kind === "typo" ? "typo" : name;
    return wrong === undefined ? object : { ...object, [wrong]: kind === "typo" ? 1 : undefined };
  }, from);
  return [edited, wrong];
}

/** Whether an older schema refuses a late field below a function, where Ovid cannot take the schema apart. */
function isOutOfReach(form: Form, value): boolean {
  let isFound = false;
  mapObjects(form, value, (object, own, isHidden) => {
    isFound ||= isHidden && own.isStrict && namesOf(own, "late").some((name) => name in object);
    return object;
  });
  return isFound;
}

/** Stands between a handler and Ovid. A canary changes the value on its way. */
type Passage = (form: Form, value) => unknown;

const key = z.object({ key: z.string() });
const places = ["update", "move", "record", "input", "question", "pending", "run"] as const;

/** Stores a value with the newer schemas, rolls back, and gives an edited copy to one place. Returns the outcome's kind. */
function play(library: string, seed: number, passage: Passage = (_, value) => value): string {
  const dice = new Dice(seededRandom(BigInt(seed)));
  const words = formLibraries[library];
  const place = dice.pick(places);
  const isState = place === "update" || place === "move";
  const form = drawForm(dice, !isState || library === "arktype");
  const first = withDefaults(form, drawValue(dice, form, dice.upTo(2) > 0));
  if (isOutOfReach(form, first)) return "skipped";
  let given: unknown;
  let wrong: string | undefined;
  const give = (stored) => {
    [given, wrong] = edit(dice, form, stored, isState);
    return passage(form, given);
  };
  const isRemoved = dice.upTo(2) === 0;
  const schemasOf = (hasLate: boolean) => {
    const value = schemaOfForm(words, form, hasLate);
    const object = (mode, ...names) =>
      words.object(names.map((name) => [name, mode, value]), false);
    const body = object("required", "value");
    const activities = { ship: { input: body, output: body } };
    return { body, state: object("optional", "a", "b"), activities };
  };
  const agentOf = (hasLate: boolean) => {
    const { body, state, activities } = schemasOf(hasLate);
    const acts = {
      update: (ctx, value) => ctx.update({ a: value }),
      move: (ctx, value) => ctx.update({ b: value }),
      record: (ctx, value) => ctx.append({ value }),
      input: (ctx, value) => ctx.run("ship", { value }),
      question: (ctx, value) => ctx.ask("bob", { type: "label", value }),
    };
    return defineAgent({
      type: "subject",
      keyedBy: "key",
      protocol: { begin: key, go: key, label: body, labelled: z.object({}) },
      requests: { begin: null, go: null },
      asks: { label: "labelled" },
      activities: { ...activities, hold: { input: body, output: z.null() } },
      durable: state,
      ...place === "record" && { record: body, apply() {} },
      on: {
        begin(_state, _message, ctx) {
          if (place === "pending") ctx.run("hold", { value: first });
          else ctx.update({ a: first });
        },
        go({ durable: { a } }, _message, ctx) {
          if (isRemoved) ctx.clear("a");
          acts[place](ctx, give(a));
        },
      },
      onResult: { hold: (_state, _result, ctx, { value }) => ctx.update({ b: give(value) }) },
    });
  };
  const workflowOf = (hasLate: boolean) =>
    defineWorkflow({
      type: "subject",
      input: z.null(),
      output: z.null(),
      signals: { go: z.object({}) },
      activities: { ...schemasOf(hasLate).activities },
      *run(flow) {
        const { value } = yield* flow.run("ship", { value: first });
        yield* flow.signal("go");
        // A replay must make the same edit.
        yield* flow.run("ship", {
          value: given === undefined ? give(value) : passage(form, given),
        });
        return null;
      },
    });
  const define = place === "run" ? workflowOf : agentOf;
  const definition = { ...define(true) };
  const subject = rig(definition, { peers: ["web", "bob"] });
  const request = (type: string, more = {}) =>
    subject.request("web", { type, key: "k", ...more }).answer;
  if (place === "run") {
    request("start", { input: null });
    subject.finish("ship", { value: first });
  } else request("begin");
  Object.assign(definition, define(false));
  subject.restart();
  subject.advance(1000);
  subject.take();
  let error: string | undefined;
  try {
    if (place !== "pending") error = request("go")?.error as string | undefined;
    // A strict schema refuses the pending input itself.
    else if (subject.activities.length === 0) return "skipped";
    else subject.finish("hold", null);
  } catch (thrown) {
    error = messageOf(thrown);
  }
  if (wrong !== undefined) {
    assert(error?.includes(wrong), `${place}: expected an error about ${wrong}, got ${error}`);
    return `${place} fails`;
  }
  assertEquals(error, undefined, place);
  if (isState || place === "pending") {
    subject.restart();
    const stored = subject.state.durable.get("k")[place === "update" ? "a" : "b"];
    assertEquals(stored, withDefaults(form, given), place);
  } else if (place === "record") {
    assertEquals(subject.appended.find((each) => each[1]?.value)[1].value, asSent(form, given));
  } else if (place === "question") {
    const { message } = subject.sent.find(({ to }) => to === "bob");
    assertEquals(message.value, asSent(form, given), place);
  } else {
    const wanted = withDefaults(form, asSent(form, given));
    assertEquals(subject.activities[0].input.value, wanted, place);
  }
  return `${place} stores`;
}

const seeds = Array.from({ length: 100 }, (_, at) => testSeed * 100_000 + at);

for (const library of Object.keys(formLibraries)) {
  Deno.test(`what a handler gives is stored, or its step fails, with ${library}`, () => {
    const outcomes = new Set<string>();
    for (const seed of seeds) {
      try {
        outcomes.add(play(library, seed));
      } catch (cause) {
        throw new Error(`Seed ${seed}: ${messageOf(cause)}`, { cause });
      }
    }
    const wanted = places.flatMap((place) => [`${place} fails`, `${place} stores`]);
    assertEquals(wanted.filter((each) => !outcomes.has(each)), []);
  });
}

const omitting = (isLost): Passage => (form, value) =>
  mapObjects(
    form,
    value,
    (object, own) =>
      Object.fromEntries(Object.entries(object).filter(([name, part]) => !isLost(name, part, own))),
  );

const canaries: Record<string, [Passage, string]> = {
  "drops a misspelt field": [omitting((name) => name === "typo"), "an error about typo"],
  "gives undefined its default": [omitting((_, part) => part === undefined), "an error about f"],
  "drops a stored field": [
    omitting((name, _, own) => namesOf(own, "late").includes(name)),
    "Values are not equal",
  ],
};

for (const [bug, [passage, error]] of Object.entries(canaries)) {
  Deno.test(`the model catches code that ${bug}`, () => {
    assertThrows(() => seeds.forEach((seed) => play("zod 4", seed, passage)), Error, error);
  });
}
