// Simulates an operator's mistakes in a grid change: a box restarts from the new file before that
// is applied, or from an older one afterwards, with or without its disk. The box decides what to
// run by the rules of real boxes.

import { pick } from "../../../core/random.ts";
import { nameOfData, withData } from "../../../agents/config_agent/displaced.ts";
import { relationOf } from "../../../agents/config_agent/on_box.ts";
import {
  displacedAtStart,
  missedChange,
  runsCompared,
  runsRegardless,
  type StartSource,
} from "../../../agents/config_agent/starting.ts";
import {
  type ChangeProgress,
  fingerprintOf,
  isConfigAgent,
  standingBy,
} from "../../../core/grid/change.ts";
import { assert } from "../../../core/error.ts";
import type { AgentEntry, Grid } from "../../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import { formerOf } from "../../../core/grid/parts.ts";
import { isWithoutDisk, type WrongFile } from "../../faults/schedule.ts";
import { describeAct } from "../../faults/step_words.ts";
import type { Stage } from "../../search/scenario.ts";
import type { Staging } from "../../world/staging.ts";
import type { Plans, StartingRules } from "./plans.ts";
import type { Changing } from "./play.ts";

export interface WrongFilesOptions {
  readonly stage: Stage<string>;
  readonly plans: Plans;
  readonly change: Changing;
  /** Whether the grid can survive the loss of a box's disk now. */
  readonly mayLose: (box: BoxId) => boolean;
  readonly broken: Partial<StartingRules> | undefined;
}

/** A running box that a starting box can ask about the current version of the grid. */
interface Peer {
  readonly box: BoxId;
  readonly progress: ChangeProgress | undefined;
  /** The version that this box runs, or is changing to. */
  readonly version: Grid;
}

/** What a box knows as it starts. */
interface Start {
  readonly box: BoxId;
  readonly file: Grid;
  /** The agents that have data on its disk. */
  readonly agents: ReadonlySet<AgentId>;
  readonly progress: ChangeProgress | undefined;
  /** The version that the box last ran on this disk. */
  readonly last: Grid | undefined;
  readonly heard: readonly Peer[];
}

export class WrongFiles {
  readonly #options: WrongFilesOptions;
  readonly #rules: StartingRules;
  readonly #staging: Staging;
  /** The links that are cut, as `FROM TO`. */
  readonly #cut = new Set<string>();

  constructor(options: WrongFilesOptions) {
    const { world } = options.stage;
    assert(world.staging !== undefined, "the world of a change has stages");
    this.#options = options;
    this.#rules = { missedChange, displacedAtStart, ...options.broken };
    this.#staging = world.staging;
    world.observe((event) => {
      if (event.kind === "cut") this.#cut.add(`${event.from} ${event.to}`);
      else if (event.kind === "heal") this.#cut.delete(`${event.from} ${event.to}`);
    });
  }

  /** See `ChangePlay.restartFrom`. */
  restartFrom(act: WrongFile): boolean {
    const { stage: { world, count, violated }, plans, change } = this.#options;
    const start = this.#startOf(act);
    if (start === undefined) return false;
    const { box, file } = start;
    const { runs, news } = this.#decide(start);
    const takesFile = runs === "file" || runs === "edited file";
    const stranded = takesFile ? this.#strandedBy(file) : undefined;
    // An edit that moves no data is no mistake: it takes effect as the operator restarts each box.
    if (takesFile && stranded === undefined) return true;
    count(`fault.${act.kind}`);
    change.remark(describeAct(act));
    world.crash(box, "written");
    if (isWithoutDisk(act)) world.loseDisk(box);
    if (stranded !== undefined) violated(`Box ${box} runs a wrong grid file, ${stranded}`);
    if (news !== undefined) {
      count("change.learned");
      change.remark(`${box} learns of the change from a running box`);
      this.#staging.store(box, news);
    } else if (runs !== "stage") {
      assert(plans.first.boxes.includes(box) === (runs === "kept version"), "old boxes go on");
      count("change.fileRefused");
      change.remark(`${box} ${runs === "nothing" ? "stands by" : "keeps the version that runs"}`);
    }
    world.start(box);
    return true;
  }

  /**
   * What the box would know at its start; undefined if the mistake cannot be made now, or no box
   * could survive it.
   */
  #startOf(act: WrongFile): Start | undefined {
    const { stage: { world }, plans, change, mayLose } = this.#options;
    const box = act.box as BoxId;
    if (!world.isUp(box) || !this.#staging.hasRoom(box)) return undefined;
    const file = this.#fileFor(act);
    if (file === undefined) return undefined;
    const heard = this.#peersOf(box, file);
    const isInformed = heard.some(({ version }) => version === (change.agreed?.to ?? plans.first));
    if (isWithoutDisk(act)) {
      // A box with an empty disk that reaches no informed box can only trust its file.
      if (!isInformed || !mayLose(box)) return undefined;
      return { box, file, agents: new Set(), progress: undefined, last: undefined, heard };
    }
    const progress = this.#staging.progressOf(box);
    const first = plans.first.boxes.includes(box) ? plans.first : undefined;
    const last = progress === undefined ? first : plans.of(progress).to;
    // A new box that has never run and reaches no informed box must trust its file, too.
    if (last === undefined && !isInformed) return undefined;
    const agents = new Set(this.#staging.imagesOf(box).keys());
    return { box, file, agents, progress, last, heard };
  }

  /**
   * The wrong grid file for this kind of mistake; undefined unless there is one that names the box.
   */
  #fileFor({ kind, box }: WrongFile): Grid | undefined {
    const { stage: { random }, plans, change: { agreed, next, isAtRest } } = this.#options;
    const names = (grid: Grid) => grid.boxes.includes(box as BoxId);
    if (kind === "editedFile" || kind === "editedFileNoDisk") {
      return next !== undefined && names(next.to) ? next.to : undefined;
    }
    if (agreed === undefined || !isAtRest || ![agreed.from, agreed.to].some(names)) {
      return undefined;
    }
    const older = plans.changes.slice(0, agreed.number).map(({ from }) => from).filter(names);
    return older.length > 1 ? pick(random, older) : older[0];
  }

  /**
   * The boxes that a starting box hears from: those in its file, and those whose grid has the box.
   */
  #peersOf(self: BoxId, file: Grid): Peer[] {
    const { stage: { world }, plans, change } = this.#options;
    return plans.boxes.flatMap((box) => {
      if (box === self || !world.isUp(box) || world.isPaused(box)) return [];
      if (this.#cut.has(`${self} ${box}`) || this.#cut.has(`${box} ${self}`)) return [];
      const progress = change.enteredBy(box);
      if (progress ? progress.stage === standingBy : !plans.first.boxes.includes(box)) return [];
      const version = progress === undefined ? plans.first : plans.of(progress).to;
      const meets = file.boxes.includes(box) || version.boxes.includes(self);
      return meets ? { box, progress, version } : [];
    });
  }

  /**
   * Decides what a box runs, as `findStartingPoint` does, but without reading other boxes' folders.
   */
  #decide(start: Start): { readonly runs: StartSource; readonly news: ChangeProgress | undefined } {
    const { box, file, agents, heard } = start;
    const fingerprint = fingerprintOf(file);
    const news = this.#rules.missedChange(heard, { box, fingerprint, progress: start.progress });
    const progress = news ?? start.progress;
    const hasNoData = agents.values().every(isConfigAgent);
    const waits = hasNoData &&
      heard.some((each) => !this.#staging.gridOf(each.box).boxes.includes(box));
    const isEdited = relationOf(fingerprint, progress) === "edited";
    const situation = { box, file, progress, isEdited, hasNoData, waits };
    const runs = runsRegardless(situation) ??
      runsCompared(situation, this.#keptVersion(start, progress)?.boxes).runs;
    return { runs, news };
  }

  #keptVersion(start: Start, progress: ChangeProgress | undefined): Grid | undefined {
    const { plans } = this.#options;
    const { box, file, agents } = start;
    const heard = start.heard.filter((each) =>
      each.progress?.change.number === progress?.change.number
    );
    const running = (version: Grid) =>
      heard.filter((each) => each.version === version).map((each) => each.box);
    const last = progress === undefined ? start.last : plans.of(progress).to;
    return [...heard.map(({ version }) => version), ...last ? [last] : []].find((version) => {
      const findings = { own: { box, agents }, runVersion: running(version), runFile: [] };
      const definitions = plans.definitionsFor(file);
      return this.#rules.displacedAtStart(file, version, definitions, findings).length > 0;
    });
  }

  /**
   * Describes an agent that `file` places only on boxes without its data, if there is one. This
   * check reads all disks, and does not use the rules that it tests.
   */
  #strandedBy(file: Grid): string | undefined {
    const { plans } = this.#options;
    const definitions = plans.definitionsFor(file);
    const present = plans.boxes.flatMap((box) =>
      withData(this.#staging.gridOf(box), definitions).filter((each) => each.box === box)
    );
    const stays = ({ id, box }: AgentEntry) =>
      [id, formerOf(id)].some((each) => file.agents.get(each)?.box === box);
    const places = (entries: readonly AgentEntry[]) =>
      [...new Set(entries.map(({ box }) => box))].join(", ");
    for (const [name, copies] of Map.groupBy(withData(file, definitions), nameOfData)) {
      const parts = present.filter((each) => nameOfData(each) === name);
      if (parts.some(stays)) continue;
      const filled = parts.filter(({ id, box }) => this.#staging.imagesOf(box).has(id));
      if (filled.length === 0) continue;
      return `which has an empty ${name} on ${places(copies)}, while its data are on ${
        places(filled)
      }`;
    }
  }
}
