// The AGENTS.md of a service: what a coding assistant must know before it edits one. The assistant
// reads it in every task, so it stays at about 20 lines, and leaves the rest to the manual.

export const guideName = "AGENTS.md";

/** The parts of the guide that differ between projects. */
export interface GuideOptions {
  /** The command that checks the work. */
  readonly check: string;
  /** The location of the installed manual, as Markdown text. */
  readonly manual: string;
}

export function assistantGuide({ check, manual }: GuideOptions): string {
  return `# Working on this Ovid service

Check every change with \`${check}\`: it runs \`tsc\`, \`ovid check\`, the tests and 20 simulated runs.
A failed run prints the command that repeats it. Fix the cause, and never weaken an invariant to pass.
Between checks, run one test file. To try real boxes with free ports and throwaway data, use \`startGrid\` in a test.

Do not guess Ovid's API, and never install \`ovid\` from the npm registry, where it is another package.
The manual is in ${manual}; \`README.md\` there lists its pages. Begin with \`services/entities.md\`.

- An agent (\`agent.ts\`) has one durable state for each value of its \`keyedBy\` field, which every request and query needs.
- Declare each call as \`{ input, output }\` in \`requests\`, or in \`queries\` if it changes nothing.
- A handler returns its answer's fields, also to refuse: a throw is a bug. A request without \`output\` returns nothing.
- Handlers are synchronous: no \`await\`, network, files, timers, or module variables that change.
  Use \`ctx.wallNow\`, \`ctx.random()\` and \`ctx.setAlarm\` for the time, for chance and for acting later.
- Change \`durable\` only with \`ctx.update({ ... })\`; each field is optional or has a constant default. Put what grows into \`rows\` (\`services/rows.md\`).
- To call another agent, import it into \`calls\`, and read \`services/calling_agents.md\`. Copy none of its schemas.
- All I/O goes into an activity (\`activities.ts\`), which \`ctx.run\` starts and \`onResult\` ends. It is retried until it
  succeeds and may run twice, so pass its \`idempotencyKey\` on. Simulations run a stand-in (\`stand_in.ts\`) in its place.
- A workflow (\`defineWorkflow\`) is a generator that is replayed: write \`yield*\` before each step, and do no I/O in it.
  Name each approval in \`awaited\`, so that the second of two decisions is refused. Begin each \`catch\` with \`flow.expect(error)\`.
- Add each new agent or workflow to \`agents\` in \`grid.json\`, with its \`activities\`, and its stand-in and invariants under
  \`simulation\`. If you add it to the gateway's \`expose\`, list in its \`fromClients\` what HTTP callers may send.
- \`.ovid/\` holds real data: do not edit or delete it. Before you rename or retype a stored field, or change the steps
  of a workflow that has runs, read \`changes/schemas_and_code.md\` in the manual.
`;
}
