// A handover from one store to another. Its text is a head and the records of core/host/row_records.ts, one a line. The
// source makes each part when it is asked for, and the target stores each line as a record. So neither needs memory in
// proportion to the data.

import type { Json } from "../../../core/data/data.ts";
import { readJson } from "../../../core/data/json.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import type { AgentDefinition } from "../../../core/define.ts";
import type { Piece } from "../../../core/host/arrival.ts";
import type { HostingContext } from "../../../core/host/context.ts";
import { formatAttrsRecord } from "../../../core/host/recorded_attrs.ts";
import { arrivedRecord, isArriving } from "../../../core/host/row_records.ts";
import { RowStream } from "../../../core/host/store/export.ts";
import type { KeyedData } from "../../../core/host/store/keyed_data.ts";
import { partLength, type Pull } from "./protocol.ts";

const headStart = '{"rows":true,';

/** Whether the text that begins so has rows. */
export const hasRows = (text: string): boolean => text.startsWith(headStart);

/** The side of the source. */
export class RowSupply {
  readonly name: string;
  readonly #data: KeyedData;
  readonly #stream: RowStream;
  /** Of the question that has begun it. */
  readonly #firstId: number;
  /** The latest part, which may be asked for again; empty if there was nothing to send. */
  #index = 0;
  #part = "";
  #rest: string;

  constructor(name: string, data: KeyedData, attrs: Json, { id }: Pull) {
    this.name = name;
    this.#data = data;
    this.#stream = new RowStream(data);
    this.#firstId = id;
    this.#rest = `${headStart}"attrs":${JSON.stringify(attrs)}}\n`;
  }

  /** Whether it can serve a question. Otherwise the target needs a text from its beginning. */
  serves(data: KeyedData, { id, supply }: Pull): boolean {
    const isKnown = supply === this.name || this.#index === 0 || id === this.#firstId;
    return isKnown && data === this.#data && !this.#stream.isBroken;
  }

  /** Undefined for a late copy of a question. */
  answer(pull: Pull): { index: number; text: string; hasMore: boolean } | undefined {
    const index = pull.supply === this.name ? pull.index : 0;
    if (index < this.#index) return undefined;
    if (index > this.#index) [this.#index, this.#part] = [index, ""];
    if (this.#part === "") {
      const wanted = partLength - this.#rest.length;
      if (wanted > 0) {
        for (const record of this.#stream.read(wanted)) this.#rest += `${record}\n`;
      }
      [this.#part, this.#rest] = [this.#rest.slice(0, partLength), this.#rest.slice(partLength)];
    }
    return { index, text: this.#part, hasMore: this.#rest !== "" || !this.#stream.isUpToDate };
  }

  close(): void {
    this.#stream.close();
  }
}

/** The side of the target. */
export interface RowIntake {
  /** The beginning of the next line. */
  rest: string;
  /** Those of the source, once the head has come. */
  attrs?: unknown;
}

/** Stores the lines that a piece completes. */
export function storeRows(
  intake: RowIntake,
  { text, isLast }: Piece,
  definition: AgentDefinition,
  ctx: Pick<HostingContext, "appendArrived">,
): void {
  const lines = text.split("\n");
  lines[0] = intake.rest + lines[0];
  intake.rest = lines.pop() ?? "";
  for (const line of lines) {
    if (intake.attrs === undefined) intake.attrs = fieldsOf(readJson(line)).attrs;
    else ctx.appendArrived(line);
    // New entities begin by the attrs that their records were written with.
    if (isArriving(line) && definition["~readsAttrs"]) {
      ctx.appendArrived(formatAttrsRecord(intake.attrs));
    }
  }
  if (isLast) ctx.appendArrived(arrivedRecord);
}
