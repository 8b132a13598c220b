// An agent on one simulated box or on three. Before each start, the box's stored meanings are compared with the code,
// as on a real box.

import { assertEquals } from "@std/assert";
import { readOnlyStorage } from "../../agents/field_check.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { confirmed } from "../../agents/stored_contents.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { agentsOf, byPresentNames } from "../../core/grid/grid.ts";
import { meaningOf, type Meanings, withMeaning } from "../../core/meaning/meaning.ts";
import { suspicionsOf } from "../../core/meaning/misreading.ts";
import { storedAgentOf } from "../../core/meaning/stored_agent_of.ts";
import type { WorldOptions } from "../../sim/world/options.ts";
import type { World } from "../../sim/world/world.ts";
import { boxes, ChangingCode } from "../rigs/changing_code.ts";

/** What a canary replaces by something flawed. */
export interface Flaws {
  readonly compare?: typeof suspicionsOf;
  readonly define?: (definition: AgentDefinition) => AgentDefinition;
}

export interface DeploymentOptions extends Flaws {
  readonly seed: number;
  readonly types: { asks: string[]; answers: string[] };
  readonly isReplicated?: boolean;
  readonly snapshots?: "often" | "never";
  readonly standIns?: WorldOptions["standIns"];
}

/** Why a box whose data have these meanings would refuse to start with this code. */
export function refusalOn(
  world: World,
  box: string,
  stored: Meanings,
  definition: AgentDefinition,
  compare = suspicionsOf,
): string | undefined {
  const { grid } = world;
  const definitions = withParts(new Map([["code", definition]]), grid);
  const entry = agentsOf(grid, box).find((each) => storedAgentOf(each, definitions));
  if (entry === undefined) return undefined;
  const disk = world.dataOn(box);
  const image = byPresentNames(disk.images(), grid).get(entry.id);
  const data = { image, storage: readOnlyStorage(disk.stores) };
  return confirmed(compare(stored, meaningOf(definition)), entry, { grid, definitions }, data);
}

export class Deployment {
  readonly grid: ChangingCode;
  readonly boxes: readonly string[];
  readonly #options: DeploymentOptions;
  readonly #meanings = new Map<string, Meanings | undefined>();
  #running: AgentDefinition;

  constructor(definition: AgentDefinition, options: DeploymentOptions) {
    const { seed, types, isReplicated, snapshots, standIns } = this.#options = options;
    this.boxes = isReplicated ? boxes : [boxes[0]];
    const it = { type: "code", ...isReplicated ? { boxes } : { box: boxes[0] } };
    this.#running = definition;
    this.grid = new ChangingCode(
      { it },
      definition,
      types,
      BigInt(seed),
      snapshots,
      undefined,
      standIns,
    );
    for (const box of this.boxes) this.#record(box, definition);
    this.grid.world.runFor(300);
  }

  ask(message: { type: string; [field: string]: unknown }) {
    return this.grid.ask("it", message, 20_000);
  }

  /** Kills each box, and starts it with this code. Returns the refusal, after which the earlier code runs again. */
  deploy(written: AgentDefinition): string | undefined {
    const definition = this.#options.define?.(written) ?? written;
    for (const box of this.boxes) {
      if (this.grid.world.isUp(box)) this.grid.world.crash(box);
      const refusal = this.#refusalOf(box, definition);
      if (refusal !== undefined) {
        assertEquals(box, this.boxes[0], "the first box refuses");
        this.grid.start(box, this.#running, 300);
        return refusal;
      }
      this.grid.start(box, definition, 300);
      this.#record(box, definition);
    }
    this.#running = definition;
  }

  /** Waits for the end of an upgrade, and for the defaults to be stored. */
  settle(): void {
    this.grid.world.runFor(this.boxes.length > 1 ? 4000 : 1500);
  }

  #record(box: string, definition: AgentDefinition): void {
    const meanings = withMeaning(this.#meanings.get(box), meaningOf(definition));
    this.#meanings.set(box, JSON.parse(JSON.stringify(meanings ?? [])));
  }

  #refusalOf(box: string, definition: AgentDefinition): string | undefined {
    const { world } = this.grid;
    const disk = world.dataOn(box);
    const before = JSON.stringify([...disk.images()]);
    const found = refusalOn(world, box, this.#meanings.get(box), definition, this.#options.compare);
    assertEquals(JSON.stringify([...disk.images()]), before, "the check has changed the data");
    return found;
  }
}
