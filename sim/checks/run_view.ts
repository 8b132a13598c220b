// A workflow's run as invariants see it: its values and its steps, without its records.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { statusOfStep } from "../../core/contract/step_entries.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { childTypes } from "../../core/workflow/protocol.ts";
import { asRun } from "../../core/workflow/views.ts";
import { replayed } from "../world/workflow_runs.ts";

/** The `RunView` of a stored run. It replays the run, to find its progress and large inputs. */
export function viewOfRun(definition: AgentDefinition, stored: unknown, key: string): object {
  const run = asRun(stored);
  const values = replayed(() => definition.derived?.values?.(run, key));
  const steps = run.steps.map(({ kind, name, end, detail }, index) =>
    withoutUndefined({
      kind,
      name,
      status: statusOfStep(end?.[0]),
      input: values?.get(`${index + 1}.input`),
      result: values?.get(`${index + 1}.result`),
      error: end?.[0] === "failed" ? detail : undefined,
    })
  );
  const { status, output, error } = run;
  const input = values?.get("input");
  const progress = values?.get("progress");
  return withoutUndefined({ status, input, progress, output, error, steps });
}

const withoutUndefined = (fields: object): object =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));

/** A message between a parent and its child, in the form in which a client would have it. */
export function asOfClient(message: AnyMessage): AnyMessage {
  const { type, key, input, status, output, error } = message;
  const fields = type === childTypes.start
    ? { type: "start", key, input, wait: true }
    : type === childTypes.cancel
    ? { type: "cancel", key }
    : type === childTypes.answer
    ? { type: "run", status, output, error }
    : undefined;
  return fields === undefined ? message : withoutUndefined(fields) as AnyMessage;
}
