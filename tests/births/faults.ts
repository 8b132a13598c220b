// Draws the faults of a birth. A birth takes a few round trips, so faults at random times would
// seldom hit it. Others are therefore aimed at its steps.

import { pick, randomInteger } from "../../core/random.ts";
import { drawSome } from "../../sim/world/chance.ts";
import type { World } from "../../sim/world/world.ts";
import type { DataBox } from "./data_box.ts";

export interface FaultPlan {
  readonly boxes: readonly DataBox[];
  /** The boxes of clients and of `ovid init`. Only partitions hit them. */
  readonly outsiders: readonly string[];
  readonly keepsDisks: boolean;
  /** Starts a box, unless it is up. */
  readonly start: (box: DataBox) => void;
  readonly endMs: number;
  readonly mark: (what: string) => void;
}

/** Schedules faults until `endMs`. Then all links are whole, and all boxes start. */
export function injectFaults(world: World, plan: FaultPlan): void {
  const { boxes, outsiders, keepsDisks, start, endMs, mark } = plan;
  const { random } = world;
  const drawMs = () => randomInteger(random, 0, pick(random, [2, 30, 300, 1000]));
  const after = (ms: number, act: () => void) => {
    if (world.now + ms < endMs) world.at(world.now + ms, act);
  };
  const faults: Record<string, (victims: readonly DataBox[], ms?: number) => void> = {
    crash(victims) {
      for (const box of victims) box.crash(world, pick(random, ["synced", "written"]));
    },
    partition(victims, ms = drawMs() + drawMs()) {
      const along = outsiders.filter(() => random() < 0.5);
      const side = [...victims.flatMap(({ parts }) => parts), ...along];
      const rest = world.grid.boxes.filter((box) => !side.includes(box));
      const oneWay = random() < 0.2;
      for (const a of side) for (const b of rest) world.cut(a, b, { oneWay });
      after(ms, () => {
        for (const a of side) for (const b of rest) world.heal(a, b, { oneWay });
      });
    },
    "lost disk"(victims) {
      for (const box of victims) box.loseDisk(world);
      // The worst case: the empty boxes reach only each other, for long enough to serve a client.
      if (random() < 0.6) faults.partition(victims, randomInteger(random, 100, 1500));
    },
    "disk away"(victims) {
      for (const box of victims) {
        box.unmount(world);
        after(drawMs() + drawMs(), () => {
          box.mount(world);
          start(box);
        });
      }
    },
  };
  const kinds = [
    "crash",
    "partition",
    ...keepsDisks ? [] : ["lost disk", "lost disk", "disk away"],
  ];
  const strike = (victims: readonly DataBox[], kind = pick(random, kinds)) => {
    const isBorn = boxes.some(({ disk }) => disk.run !== undefined);
    mark(`${kind} ${isBorn ? "after" : "before"} the birth`);
    faults[kind](victims);
    for (const box of victims) after(drawMs(), () => start(box));
  };
  const drawVictims = () =>
    drawSome(random, boxes, random() < 0.5 ? 1 : randomInteger(random, 1, boxes.length));

  for (let left = randomInteger(random, 0, 8); left > 0; left--) {
    after(randomInteger(random, 0, endMs), () => strike(drawVictims()));
  }
  // A majority loses its disks, at a time when the grid has probably acknowledged writes.
  if (!keepsDisks && random() < 0.4) {
    const majority = drawSome(random, boxes, (boxes.length + 1) / 2);
    after(randomInteger(random, endMs >> 2, endMs >> 1), () => strike(majority, "lost disk"));
  }
  let ambushes = randomInteger(random, 0, 5);
  world.observe((event) => {
    const isStep = event.kind === "append" || event.kind === "sync";
    const box = isStep && boxes.find(({ name }) => name === event.box);
    if (!box || ambushes === 0 || random() > 0.5 / boxes.length) return;
    ambushes--;
    after(pick(random, [0, 0, 1, 20]), () => strike(random() < 0.7 ? [box] : drawVictims()));
  });
  world.at(endMs, () => {
    world.heal();
    for (const a of world.grid.boxes) for (const b of world.grid.boxes) world.calm(a, b);
    for (const box of boxes) {
      box.mount(world);
      start(box);
    }
  });
}
