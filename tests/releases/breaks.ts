// The deliberate breaks since the previous release. Each has the step that CHANGELOG.md gives users,
// and the edits that this step makes to that release's examples, and to the projects in the archives.
//
// An edit that matches nothing fails a test, and so does one that a program does not need. When a
// release is added, the edits of examples go. Those of archives stay, since the archives do.

/** Replaces text in some files. */
export interface Edit {
  /**
   * A glob: `examples/shop/*.ts` for the examples, or `archives/diary.ts` for that file in the
   * project of every archive. No edit reaches an archive's data.
   */
  readonly files: string;
  /** Each occurrence is replaced. A pattern needs the flag `g`. */
  readonly find: string | RegExp;
  /** As for `String.prototype.replaceAll`. */
  readonly replace: string;
  /** Set if the program loads without the edit, and only the compiler or a handler's step fails. */
  readonly isForHandler?: true;
}

export interface Break {
  readonly step: string;
  readonly edits: readonly Edit[];
}

export const breaks: readonly Break[] = [{
  step: "Set strict: false in a service that takes or sends plain messages, or sets timers.",
  edits: [{
    files: "archives/diary.ts",
    find: /(?<!strict: false,\n)^ {2}requests: \{/gm,
    replace: "  strict: false,\n$&",
  }],
}, {
  step:
    "Begin each catch with flow.expect(error). Name the class of any bug that open runs have already acted on.",
  edits: [{
    files: "archives/runs.ts",
    find: /^( +)try \{\n(?:\1 (?!.*bug).*\n)+\1\} (?=finally)/gm,
    replace: "$&catch (error) { flow.expect(error); throw error; } ",
  }, {
    files: "archives/{runs,repairs}.ts",
    find: /^( +)try \{\n(?:\1 .*\n)*\1 .*bug.*\n(?:\1 .*\n)*\1\} (?=finally)/gm,
    replace: "$&catch (error) { flow.expect(error, TypeError); throw error; } ",
  }, {
    files: "archives/{runs,repairs}.ts",
    find: /isBug = !\/a bug.*/g,
    replace: "flow.expect(error, TypeError);",
  }, {
    files: "archives/runs.ts",
    find: /if \(\s*error instanceof CancelledError[^;]*throw error;/g,
    replace: "flow.expect(error, TypeError);",
  }, {
    files: "archives/runs.ts",
    find: /catch \(error\) \{(?=\s+return String\(error)/g,
    replace: "$& flow.expect(error);",
  }, {
    files: "archives/runs.ts",
    find: /outcomeOf\((?!flow\b)/g,
    replace: "$&flow, ",
  }],
}, {
  step: "Delete a call that lacks its yield*, and begin no task twice.",
  edits: [{
    files: "archives/runs.ts",
    find: /^ {4}ticket\(flow, false\);$/gm,
    replace: "    // The ticket that was claimed here never began.",
  }, {
    // The stored runs must still meet the second yield*, so this only hides it from the check.
    files: "archives/runs.ts",
    find: "report(flow, charge)",
    replace: "report(flow, Object(charge))",
  }],
}, {
  step: "Clear a field by ctx.clear, and give ctx.update no undefined.",
  edits: [{
    files: "archives/accounts.ts",
    find: ", visits: undefined });",
    replace: ' }); ctx.clear("visits");',
    isForHandler: true,
  }],
}];
