// Tells a workflow from other agents by its requests, which a box also has of a sandboxed one. The protocol would not do:
// an agent that calls a workflow may spread that into its own.

/** Whether `defineWorkflow` has made a definition. It answers a parent by the types in `childTypes`. */
export const isWorkflow = (
  { requests = {} }: { readonly requests?: object | undefined } = {},
): boolean => Reflect.get(requests, "workflow.start") === "workflow.run";

/** Whether a message ends or rewinds a run. An operator may send those whatever `fromClients` says, since a run may be stuck. */
export const isRepair = (definition: Parameters<typeof isWorkflow>[0], type: string): boolean =>
  isWorkflow(definition) && (type === "cancel" || type === "workflow.rewind");

/** The note of a run that has ended as `failed`. It has `key` and `error`. */
export const failedRunNote = "workflow.failed";
