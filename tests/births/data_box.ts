// A box that keeps data. A simulated box starts all its agents at once, so this one is made of two:
// one for its starter and one for its replica. They crash, lose their disks and are cut off together.

import type { PlainAgent } from "../../sim/world/plain_grid.ts";
import type { World } from "../../sim/world/world.ts";
import type { Run } from "./agents.ts";

/** What the checks know of a disk. */
export interface Disk {
  run?: Run;
  /** The id of the roster that it has stored last. */
  rosterId?: string;
  /** When it was last away; Infinity while it is. */
  awayUntilMs: number;
}

export class DataBox {
  readonly name: string;
  readonly replica: string;
  /** The two simulated boxes, each named after its agent. */
  readonly parts: readonly string[];
  disk: Disk = { awayUntilMs: -1 };
  #away: { readonly disk: Disk; readonly restores: readonly (() => void)[] } | undefined;
  #isNew = false;
  #starts = 0;

  constructor(name: string) {
    this.name = name;
    this.replica = `${name}_replica`;
    this.parts = [name, this.replica];
  }

  /** Its entries of the grid. A simulated box reads their attrs anew at each start. */
  agents(type: string, all: readonly DataBox[]): Record<string, PlainAgent> {
    const { name, replica } = this;
    const isNew = () => this.#isNew;
    const begins = () => this.disk.run?.begins === true;
    const starterAttrs = {
      dataBoxes: all.map((box) => box.name),
      get isNew() {
        return isNew();
      },
    };
    const replicaAttrs = {
      replicas: all.map((box) => box.replica),
      machine: "list",
      get bootstrap() {
        return begins();
      },
    };
    return {
      [name]: { type: "starter", box: name, attrs: starterAttrs },
      [replica]: { type, box: replica, attrs: replicaAttrs },
    };
  }

  /** The disks that are not lost: the mounted one, and one that is away. */
  get disks(): readonly Disk[] {
    return this.#away === undefined ? [this.disk] : [this.disk, this.#away.disk];
  }

  start(world: World, isNew: boolean): void {
    if (world.isUp(this.name)) return;
    this.#isNew = isNew;
    this.#starts++;
    world.start(this.name);
  }

  /** Starts the replica, unless the box crashes first. */
  runGrid(world: World, run: Run): void {
    this.disk.run = run;
    const starts = this.#starts;
    world.at(world.now + 1, () => {
      if (starts === this.#starts && world.isUp(this.name)) world.start(this.replica);
    });
  }

  crash(world: World, kept: "synced" | "written" = "synced"): void {
    for (const part of this.parts) if (world.isUp(part)) world.crash(part, kept);
  }

  loseDisk(world: World): void {
    this.crash(world);
    for (const part of this.parts) world.loseDisk(part);
    this.disk = { awayUntilMs: -1 };
  }

  /** Takes the disk away, so that the box finds the empty folder on which it was mounted. */
  unmount(world: World): void {
    if (this.#away !== undefined) return;
    this.crash(world);
    this.disk.awayUntilMs = Infinity;
    this.#away = {
      disk: this.disk,
      restores: this.parts.map((part) => world.dataOn(part).backUp()),
    };
    this.loseDisk(world);
  }

  /** Puts back the disk that is away, if any. What the box has stored meanwhile is lost. */
  mount(world: World): void {
    if (this.#away === undefined) return;
    this.loseDisk(world);
    for (const restore of this.#away.restores) restore();
    this.disk = this.#away.disk;
    this.disk.awayUntilMs = world.now;
    this.#away = undefined;
  }
}
