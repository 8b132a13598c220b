// Applies the updates of an older version to a state that `upgrade` has converted.
//
// An update names the fields of the version that wrote it. So a state that `upgrade` has made keeps its *origin*: an older
// update changes that, which is then upgraded again (conversion.ts). The next newer update has all that `upgrade` has
// changed. It also marks the later records of `apply` as new, since those have no version.

import {
  afterUpdate,
  type Convert,
  type StateConversion,
  withApplied,
  withFields,
} from "./conversion.ts";
import { beginSampling, endSampling, sampledChanges, type Sampling } from "./conversion_sample.ts";
import { copyData, type Data, type Fields, isFields } from "../../data/data.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import { messageOf } from "../../error.ts";

export interface ConversionOrigin {
  /** The state before `upgrade`; empty if the code has no `upgrade`. */
  readonly state: Fields;
  /** Set once an older update has changed `state`. More may follow, so a row must keep it. */
  readonly isChanged?: true;
  /** The version of `state`; missing if only records of Object.assign have made it. */
  readonly version?: number;
  /** Set until `Updates.finish` has accepted the result. */
  readonly isOpen?: true;
  /** Set once `apply` has changed the converted state. */
  readonly isApplied?: true;
  /** Set while the converted state lacks the latest updates of `state`. */
  readonly isPostponed?: true;
  /** Set while older updates are converted with a sample of `state`. */
  readonly sampling?: Sampling;
  /** Why `upgrade` has failed. It may still succeed after a later update. */
  readonly problem?: string;
}

/** Reads and changes states in place, and keeps track of their implied defaults. */
interface States {
  recorded(state: Fields): Fields;
  replace(state: Fields, fields: Fields): void;
  assign(state: Fields, fields: Fields): void;
}

export class Converter {
  readonly #upgrade: AgentDefinition["upgrade"];
  readonly #states: States;

  constructor(upgrade: AgentDefinition["upgrade"], states: States) {
    this.#upgrade = upgrade;
    this.#states = states;
  }

  /** Returns the origin after the update. */
  applyOlder(
    state: Fields,
    fields: Fields,
    version: number,
    found: ConversionOrigin | undefined,
  ): ConversionOrigin {
    let origin = found ?? { state: copyData(this.#states.recorded(state)) };
    let failure: Pick<ConversionOrigin, "problem"> = {};
    try {
      if (!origin.isApplied) {
        this.#states.replace(state, this.#convertFrom(version)(withFields(origin.state, fields)));
      } else if (origin.version !== version || !this.#applySampled(state, fields, origin)) {
        origin = this.close(state, origin);
        const old = this.#convertFrom(origin.version);
        const update = this.#convertFrom(version);
        const next = afterUpdate(this.#conversionOf(state, origin), fields, { old, update });
        const sampling = beginSampling(
          { old: withFields(origin.state, fields), state: next },
          update,
        );
        this.#states.replace(state, next);
        if (sampling !== undefined) origin = { ...origin, sampling };
      }
    } catch (error) {
      failure = { problem: messageOf(error) };
    }
    const { problem: _, ...rest } = origin;
    const marks = { version, isChanged: true, isOpen: true } as const;
    return { ...rest, ...marks, state: withFields(origin.state, fields), ...failure };
  }

  /** Applies an older update to the origin alone, which `apply` must not have changed. Returns the origin after that. */
  postpone(fields: Fields, version: number, origin: ConversionOrigin): ConversionOrigin {
    const state = withFields(origin.state, fields);
    return { state, version, isChanged: true, isOpen: true, isPostponed: true };
  }

  /** Converts the postponed updates, if there are any. Returns the origin after that. */
  catchUp(state: Fields, origin: ConversionOrigin): ConversionOrigin {
    const { isPostponed, ...rest } = origin;
    return isPostponed ? this.applyOlder(state, {}, rest.version ?? 1, rest) : origin;
  }

  /** Applies an older update if a sample of the old state is enough for that, and returns whether it was. */
  #applySampled(state: Fields, fields: Fields, origin: ConversionOrigin): boolean {
    const { sampling, problem, version } = origin;
    if (sampling === undefined || problem !== undefined) return false;
    const conversion = this.#conversionOf(state, origin);
    const changes = sampledChanges(conversion, fields, sampling, this.#convertFrom(version));
    if (changes === undefined) return false;
    this.#states.assign(state, changes);
    return true;
  }

  #conversionOf(state: Fields, origin: ConversionOrigin): StateConversion {
    return { old: origin.state, state: this.#states.recorded(state) };
  }

  /**
   * Brings a state and its origin up to date with the older records so far.
   *
   * @throws {Error} if `upgrade` has failed.
   */
  close(state: Fields, found: ConversionOrigin): ConversionOrigin {
    const { isOpen, sampling, ...origin } = this.catchUp(state, found);
    if (origin.problem !== undefined) throw new Error(origin.problem);
    if (!isOpen || !origin.isApplied) return origin;
    const before = this.#conversionOf(state, origin);
    const convert = this.#convertFrom(origin.version);
    const exact = sampling === undefined ? before.state : endSampling(before, sampling, convert);
    const after = withApplied({ ...before, state: exact }, convert);
    this.#states.replace(state, after.state);
    return { ...origin, state: after.old };
  }

  /** What `upgrade` has made of the old state of a closed origin, without the changes of `apply`. */
  resultOf(state: Fields, origin: ConversionOrigin): Fields {
    if (origin.isApplied) return this.#convertFrom(origin.version)(origin.state);
    return this.#states.recorded(state);
  }

  #convertFrom(version = 1): Convert {
    return (old) => this.upgraded(copyData(old) as Data, version);
  }

  upgraded(old: Data, from: number): Fields {
    const state = this.#upgrade?.(old, from);
    if (isFields(state)) return state;
    throw new TypeError(`upgrade() from version ${from} gave no object`);
  }
}
