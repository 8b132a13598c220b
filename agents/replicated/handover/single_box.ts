// A handover from or to an unreplicated agent. Two helper agents do the work, and the agent itself
// knows nothing of it:
//
// - On the source box, an exporter reads the agent's state and records. The agent closes when the
//   box enters the stage in which a read-only part (../former.ts) holds its data. The box enters
//   that stage only once the stage is on its disk.
// - On the target box, an importer stores the pieces under the agent's name. The agent starts from
//   them in the next stage.

import { z } from "zod";
import type { ContextOf } from "../../../core/contract/agent.ts";
import { reporting } from "../../../core/host/findings.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { assert } from "../../../core/error.ts";
import type { Grid } from "../../../core/grid/grid.ts";
import type { Handover } from "../../../core/grid/handover.ts";
import {
  type Arrival,
  arrivalField,
  hasArrived,
  takePiece,
  type TransferChunk,
} from "../../../core/host/transfer/arrival.ts";
import { discardRecord } from "../../../core/host/records/discard.ts";
import { formerOf, partType } from "../../../core/grid/parts.ts";
import {
  beginIntake,
  type HandoverIntake,
  hasCaughtUp,
  intakeAfter,
  type IntakeStep,
  onStored,
  pull,
  pullNow,
  takePart,
} from "./intake.ts";
import { type HandoverPart, handoverProtocol, pieceSchema, reportTask } from "./protocol.ts";
import { type ExecutorRules, executorRules } from "../rules.ts";
import { answerPull, prepareMore, type SourceState } from "./supply.ts";
import { newestFormat } from "../../../core/contract/stored_format.ts";
import { defineSystemAgent, type SystemContext } from "../../../core/host/system_agent.ts";

/** How often an importer repeats its report that it has finished the current stage. */
const reportMs = 1000;

function handoverIn({ agents }: Grid, { self }: Pick<ImporterContext, "self">): Handover {
  const handover = agents.get(self)?.handover;
  assert(handover !== undefined, "exporters and importers live only during a handover");
  return handover;
}

/** Defines the exporter, which sends the data of an unreplicated agent to a handover's targets. */
export function exporterFor(inner: AgentDefinition, grid: Grid): AgentDefinition {
  return defineSystemAgent({
    type: partType(inner.type, "exporter"),
    doc: `Supplies the data of a ${inner.type} that leaves its box.`,
    protocol: handoverProtocol,
    fromClients: [],
    timers: ["prepare"],
    init: (): SourceState => ({}),
    on: {
      "ovid.pull"(state, message, ctx) {
        const handover = handoverIn(grid, ctx);
        const { name, isClosing: isClosed } = handover;
        const instance = ctx.system.neighbour(isClosed ? formerOf(name) : name);
        if (instance === undefined) return;
        answerPull(state, { instance, definition: inner, handover, isClosed }, message, ctx);
      },
    },
    onTimer: { prepare: (state, ctx) => prepareMore(state, ctx) },
  }, {
    role: "exporter",
    skipsTurns: true,
    // With this hook, the exporter that was defined for the next grid takes over without a restart.
    regrid() {},
  });
}

const importerParts = {
  protocol: handoverProtocol,
  timers: ["pull", "report"],
  record: z.object({ [arrivalField]: pieceSchema }),
} as const;

type ImporterContext = SystemContext<ContextOf<typeof importerParts>>;

interface Importer {
  readonly durable: { readonly [arrivalField]: Readonly<Arrival> };
  intake: HandoverIntake;
  /** Whether the importer has reported that it has finished the current stage of the handover. */
  hasReported: boolean;
}

/**
 * Defines the importer, which receives an agent's data on a single box. It has the type name and
 * version of `inner`, since its records become that agent's data.
 */
export function importerFor(
  inner: AgentDefinition,
  grid: Grid,
  rules: ExecutorRules = executorRules,
): AgentDefinition {
  const dataOf = (ctx: ImporterContext) => ctx.system.neighbour(ctx.self)?.ownData;
  const stepOf = ({ intake }: Importer, ctx: ImporterContext): IntakeStep => (
    { intake, ctx, handover: handoverIn(grid, ctx) }
  );
  function hasAll(state: Importer, ctx: ImporterContext): boolean {
    const data = dataOf(ctx);
    return data === undefined ? hasArrived(state.durable[arrivalField]) : !data.isArriving;
  }
  function store(
    { intake: { rows } }: Importer,
    part: HandoverPart,
    piece: TransferChunk,
    ctx: ImporterContext,
  ): void {
    if (rows === undefined) {
      if (dataOf(ctx) !== undefined) ctx.system.appendArrived(discardRecord);
      ctx.append({ [arrivalField]: piece });
    }
    for (const record of rows?.take(part, piece) ?? []) ctx.system.appendArrived(record);
  }
  function report(state: Importer, ctx: ImporterContext): void {
    state.hasReported = hasAll(state, ctx) || hasCaughtUp(stepOf(state, ctx));
    if (!state.hasReported) return;
    reportTask(ctx, grid);
    ctx.setTimer("report", reportMs);
  }
  return defineSystemAgent({
    ...importerParts,
    type: inner.type,
    version: inner.version,
    doc: `Takes the data of a ${inner.type} that comes to this box.`,
    fromClients: [],
    durable: () => ({ [arrivalField]: [] as Arrival }),
    apply: (durable, record) => takePiece(durable[arrivalField], record[arrivalField], inner),
    // Nothing to upgrade here: the data from each source carry their own version.
    upgrade: (durable) => durable as { [arrivalField]: Arrival },
    init: (): Omit<Importer, "durable"> => ({
      intake: { format: newestFormat, inflows: [] },
      hasReported: false,
    }),
    start(state, ctx) {
      // Do not pull again after a complete import. The importer may have reported it before a
      // restart, and the sources may be gone.
      if (hasAll(state as Importer, ctx)) return report(state as Importer, ctx);
      const takesRows = inner.keyedBy !== undefined && ctx.system.hasStores;
      state.intake = beginIntake(
        handoverIn(grid, ctx),
        ctx,
        takesRows ? { data: dataOf(ctx) } : undefined,
      );
    },
    on: {
      "ovid.part"(state, part, ctx) {
        state.intake = intakeAfter(stepOf(state as Importer, ctx), part);
        const step = stepOf(state as Importer, ctx);
        const piece = takePart(step, part, inner.version, rules);
        if (piece !== undefined) {
          store(state as Importer, part, piece, ctx);
          onStored(step, piece);
        }
        if (!state.hasReported) report(state as Importer, ctx);
      },
    },
    onTimer: {
      pull: (state, ctx, source) => pull(stepOf(state as Importer, ctx), Number(source)),
      report: (state, ctx) => report(state as Importer, ctx),
    },
    status: reporting(({ hasReported }) => (
      { own: {}, findings: hasReported ? {} : { needs: "the data from its old place" } }
    )),
  }, {
    importerOf: inner,
    regrid(state: Importer, ctx) {
      pullNow(stepOf(state, ctx));
      report(state, ctx);
    },
  });
}
