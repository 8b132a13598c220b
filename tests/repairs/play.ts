// Plays one seed: a run, the deploys that go wrong under it, and its repairs. Then judges it.

import { newestFormat } from "../../core/contract/stored_format.ts";
import { Colleague } from "./colleague.ts";
import { Dice } from "./dice.ts";
import { drawScript, type Incident, type Script } from "./draw.ts";
import { type Harm, judge } from "./judge.ts";
import { type Habit, Operator } from "./operator.ts";
import { Outside } from "./outside.ts";
import type { Override } from "../rigs/overriding.ts";
import { partsOf, type Program } from "./program.ts";
import { Service } from "./service.ts";

export interface PlayOptions {
  /** Whether the workflows run on three boxes, so that a crash is a failover. */
  readonly isReplicated?: boolean;
  /** Changes the drawn script, or replaces it. */
  readonly edit?: (script: Script) => Script;
  readonly habit?: Habit;
  readonly override?: Override;
  /** Gets the story, line by line. */
  readonly tell?: (line: string) => void;
}

export interface Verdict {
  readonly harms: ReadonlyMap<Harm, unknown>;
  /** What has happened at least once. */
  readonly marks: ReadonlySet<string>;
}

/** The operator looks at the run once a round. The longest program needs about half of these. */
const rounds = { count: 70, ticks: 4 };

export function play(seed: number, options: PlayOptions = {}): Verdict {
  const { edit = (script) => script } = options;
  return new Play(seed, edit(drawScript(seed)), options).toEnd();
}

class Play {
  readonly #script: Script;
  readonly #outside: Outside;
  readonly #service: Service;
  readonly #operator: Operator;
  readonly #tell: (line: string) => void;
  readonly #programs: Program[];
  readonly #beyondRepair = new Set<number>();
  /** The author's latest program, from which the next incident is drawn. */
  #authors: Program;
  #isCancelled = false;

  constructor(seed: number, script: Script, options: PlayOptions) {
    const { isReplicated = false, habit, override } = options;
    const { program, incidents, upgrade } = script;
    const all = [program, ...incidents.map(({ program }) => program)].flatMap(partsOf);
    const parts = new Map(all.map((part) => [part.id, part]));
    const tell = this.#tell = (line: string) =>
      options.tell?.(`${((this.#service.now - startedAt) / 1000).toFixed(1).padStart(7)} ${line}`);
    const format = upgrade === undefined ? newestFormat : 6;
    this.#script = script;
    this.#programs = [program];
    this.#authors = program;
    this.#outside = new Outside(parts, tell);
    this.#service = new Service(this.#outside, { seed, isReplicated, program, format, override });
    if (script.hasRestores) this.#service.restores = new Dice(seed, "restored ticks");
    const startedAt = this.#service.now;
    const deploy = (program: Program) => this.#deploy("a rollback", program);
    this.#operator = new Operator(this.#service, parts, { seed, habit, tell, deploy });
    if (!script.hasColleague) return;
    const { marks } = this.#operator;
    const followsRun = habit === "followsRun";
    this.#operator.colleague = new Colleague(this.#service, { seed, followsRun, marks, tell });
  }

  toEnd(): Verdict {
    const service = this.#service;
    const { marks, redone, refusalsThatChanged, falseRefusals, reopenedChildren, colleague } =
      this.#operator;
    this.#tell(`start in format ${service.format}: ${JSON.stringify(service.program)}`);
    service.send({ type: "start", input: 0 });
    service.settle();
    for (const incident of this.#script.incidents) this.#suffer(incident);
    for (let round = 0; round < rounds.count && !this.#hasEnded(); round++) {
      this.#wait(rounds.ticks);
    }
    // Work that the run has left behind shows now.
    for (let tick = 0; tick < 2; tick++) service.tick();
    const { status, error } = service.status();
    this.#tell(`the run is ${status} ${error}`);
    const [fault] = service.faults;
    if (fault !== undefined) throw new Error(`A handler has thrown: ${fault}`);
    if (service.crashesInRepairs > 0) marks.add("a crash during a repair");
    if (service.hasLostEffects) marks.add("a restore to before an effect");
    const { ledger, events } = this.#outside;
    const harms = judge({
      ledger,
      events,
      status,
      programs: this.#programs,
      redone,
      refusalsThatChanged,
      falseRefusals,
      staleActions: colleague?.staleActions ?? [],
      reopenedChildren,
      isCancelled: this.#isCancelled,
      beyondRepair: this.#beyondRepair,
    });
    return { harms, marks };
  }

  #suffer(incident: Incident): void {
    const { change, program, defect, fix, calmTicks, badTicks, cancel } = incident;
    const service = this.#service;
    const cancelIf = (moment: Incident["cancel"]) => {
      if (cancel !== moment) return;
      this.#isCancelled = true;
      this.#outside.excuseLost();
      this.#operator.cancel();
      if (incident.secondCancelTicks === undefined) return;
      for (let tick = 0; tick < incident.secondCancelTicks; tick++) service.tick();
      this.#operator.marks.add("a second cancel");
      this.#operator.cancel();
    };
    this.#wait(calmTicks);
    if (this.#hasEnded()) return;
    if (this.#script.upgrade === "withDeploy") service.format = newestFormat;
    // After a rollback, even the fix of a later bug brings the change back.
    const isChange = fix === undefined || service.program !== this.#authors;
    if (isChange) this.#operator.fallbacks.push(service.program);
    this.#authors = fix ?? program;
    this.#deploy(`${change} ${JSON.stringify(defect) ?? ""}`, program, defect);
    for (let tick = 0; tick < badTicks; tick++) service.tick();
    cancelIf("beforeFix");
    service.format = newestFormat;
    if (fix !== undefined) this.#deploy("the fix", fix);
    if (defect?.kind === "wrong" && this.#hasLeft(defect.id)) this.#beyondRepair.add(defect.id);
    cancelIf("beforeRepair");
    this.#operator.attend(true);
    cancelIf("afterRepair");
    service.tick();
    cancelIf("tickAfterRepair");
  }

  #deploy(what: string, program: Program, defect?: Incident["defect"]): void {
    this.#service.settle();
    if (!this.#hasEnded()) this.#programs.push(program);
    this.#tell(`deploy ${what}: ${JSON.stringify(program)}`);
    this.#outside.excuseLost();
    this.#service.deploy(program, defect);
  }

  #wait(ticks: number): void {
    for (let tick = 1; tick <= ticks; tick++) {
      this.#service.tick();
      this.#operator.colleague?.tick();
      if (tick % rounds.ticks === 0) this.#operator.attend(false);
    }
  }

  /** A failed run has not ended for good, since a repair can reopen it. */
  #hasEnded(): boolean {
    return ["done", "cancelled"].includes(this.#service.status().status);
  }

  /** Whether the run has ended, or has restarted after this part. */
  #hasLeft(id: number): boolean {
    const { program } = this.#service;
    const phase = program.findIndex((list) => partsOf([list]).some((part) => part.id === id));
    const { previews } = this.#service.view();
    return this.#hasEnded() || Number(previews?.input?.text) > phase;
  }
}
