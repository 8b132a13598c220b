// One seed's chain of deploys of an agent with a state. A deploy is refused exactly if the model says that it would
// lose a value, and each entity always shows what the model has.

import { assertEquals } from "@std/assert";
import type { Dice } from "../rigs/schemas/shapes.ts";
import { Deployment, type DeploymentOptions } from "./deployment.ts";
import { type Code, definitionOf, drawCode, edits } from "./edits.ts";
import { Model } from "./model.ts";

const deploys = 6;

export function stateTrial(dice: Dice, options: Omit<DeploymentOptions, "types">, story: string[]) {
  const model = new Model(drawCode(dice));
  const types = { asks: ["set"], answers: ["has"] };
  const deployment = new Deployment(definitionOf(model.code), { ...options, types });
  const someField = () => dice.pick(Object.keys(model.code.fields));

  function call(user: string, numbers?: Record<string, number>): void {
    const { keyedBy } = model.code;
    const key = keyedBy === undefined ? "ann" : user;
    if (numbers !== undefined) model.set(key, numbers);
    const answer = deployment.ask({ type: "set", [keyedBy ?? "user"]: key, numbers });
    assertEquals(answer.numbers, model.shown(key), `the numbers of ${key} are wrong`);
  }

  function drawEdit(name: string): [string, Code] {
    const { code, history } = model;
    const others = history.filter((each) => each.version === code.version && each !== code);
    const removed = history.flatMap(({ fields }) => Object.keys(fields))
      .filter((each) => !(each in code.fields));
    const earlier = others.length > 0 ? dice.pick(others) : undefined;
    // The newest field is the one that some entities may not have stored.
    const field = dice.upTo(1) ? someField() : Object.keys(code.fields).at(-1);
    const possible = Object.entries(edits).flatMap(([kind, edit]) => {
      const change = edit({ code, name, field, earlier, removed, dice });
      return change === undefined ? [] : [[kind, { ...code, ...change }]];
    });
    const likely = possible.filter(([kind]) => /^(add|roll|switch|change a default)/.test(kind));
    return dice.pick(dice.upTo(2) === 0 ? likely : possible);
  }

  call("ann", { sum: 5 });
  for (let round = 0; round < deploys; round++) {
    if (dice.upTo(2) > 0) {
      call(dice.pick(["ann", "bob", "cy"]), { [someField()]: 1 + dice.upTo(8) });
    }
    // The followers of a group learn of the last commit a little later.
    if (options.isReplicated) deployment.settle();
    const [kind, code] = drawEdit(`name${round}`);
    story.push(`${kind}: ${JSON.stringify(code)}`);
    const refusal = deployment.deploy(definitionOf(code));
    if (refusal !== undefined) story.push(`refused: ${refusal}`);
    const why = refusal === undefined ? "a wrong edit was accepted" : "a right edit was refused";
    assertEquals(refusal !== undefined, model.mustRefuse(code), why);
    if (refusal === undefined) model.deploy(code);
    deployment.settle();
    for (const key of model.entities.keys()) call(key);
  }
  assertEquals(deployment.grid.world.failures, []);
}
