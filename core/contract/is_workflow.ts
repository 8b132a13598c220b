// Tells a workflow from other agents by its protocol, which a box also has of a sandboxed one.

/** Whether `defineWorkflow` has made a definition. Only then does it take `childTypes.start`. */
export const isWorkflow = (
  { protocol = {} }: { readonly protocol?: object | undefined } = {},
): boolean => Object.hasOwn(protocol, "workflow.start");
