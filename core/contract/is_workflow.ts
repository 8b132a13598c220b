// Tells a workflow from other agents by its requests, which a box also has of a sandboxed one. The protocol would not do:
// an agent that calls a workflow may spread that into its own.

/** Whether `defineWorkflow` has made a definition. It answers a parent by the types in `childTypes`. */
export const isWorkflow = (
  { requests = {} }: { readonly requests?: object | undefined } = {},
): boolean => Reflect.get(requests, "workflow.start") === "workflow.run";

/** The requests that repair a run, with the verb of each. */
const repairVerbs: ReadonlyMap<string, string> = new Map([
  ["cancel", "cancel"],
  ["workflow.repair", "repair"],
  ["workflow.rewind", "rewind"],
  ["workflow.delete", "delete"],
]);

/** Whether a message cancels, repairs, rewinds or deletes a run. An operator may send those whatever `fromClients` says. */
export const isRepair = (definition: Parameters<typeof isWorkflow>[0], type: string): boolean =>
  isWorkflow(definition) && repairVerbs.has(type);

/** Why a run has refused a repair, by its answer. Any other `error` there is the run's own. */
export function refusalOfRepair(
  type: string,
  { error }: Readonly<Record<string, unknown>>,
): string | undefined {
  const verb = repairVerbs.get(type);
  if (verb === undefined || typeof error !== "string") return undefined;
  return error.startsWith(`Cannot ${verb} the run: `) ? error : undefined;
}

/** The note of a run that has ended as `failed`. It has `key` and `error`. */
export const failedRunNote = "workflow.failed";
