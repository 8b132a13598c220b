import { assert, assertEquals } from "@std/assert";
import { fromFileUrl, join } from "@std/path";
import { describeProblem, type Problem } from "../../core/config/problem.ts";
import { taskProblems } from "./task_problems.ts";

const steps = `import { CancelledError, NonRetryableError, StepFailedError } from "ovid";
  export function* refund(f) { yield* f.shield(f.run("refund", null)); }
  export function* pause(f) { yield* f.sleep(1); }
  export function* risky(f, order) { yield* f.run("ship", order.id); }
  export function* refundIfFailed(f, e) { if (e instanceof StepFailedError) yield* refund(f); }
  export function* refundAndThrow(f, e) { yield* refund(f); throw e; }
  export const isExpected = (e) => e instanceof StepFailedError || e instanceof CancelledError;
  export function isCancel(e) { return e instanceof CancelledError; }
  export function passBugs(e) { if (!isExpected(e)) throw e; }
  export class Declined extends NonRetryableError {}`;

/**
 * The problems of a workflow whose `run` has `body` on line 5. `UNDO` stands for a step, and `TRY`
 * for a risky block.
 */
function problemsOf(body: string, recover = true): Problem[] {
  const code = body.replaceAll("UNDO", 'yield* flow.run("refund", null)')
    .replaceAll("TRY", 'try { yield* flow.run("ship", x.id); }');
  const main =
    `import { CancelledError, defineWorkflow, NonRetryableError, StepFailedError } from "ovid";
    import { refund, pause, risky, refundIfFailed, refundAndThrow, isExpected, isCancel, passBugs, Declined } from "steps.ts";
    import * as ovid from "ovid"; import { assert, isKnown, compensate } from "package";
    export default defineWorkflow({ ${
      recover ? "" : "recover: false,"
    } *run(flow, x) {\n${code}\n} });`;
  return taskProblems(["main.ts"], {
    read: (file) => file === "steps.ts" ? steps : main,
    resolve: (specifier) => specifier === "steps.ts" ? specifier : undefined,
  });
}

/** The programs that do not have exactly one problem, of this kind of block. */
function missed(keyword: string, bodies: readonly string[], recover = true): string[] {
  return bodies.filter((body) => {
    const [problem, ...others] = problemsOf(body, recover);
    return problem?.line !== 5 || problem.path !== `this ${keyword} block` || others.length > 0;
  });
}

function refused(bodies: readonly string[], recover = true): string[] {
  return bodies.filter((body) => problemsOf(body, recover).length > 0);
}

const inCatch = (body: string): string => `TRY catch (e) { ${body} }`;

Deno.test("taskProblems() finds each way in which a catch takes a step", () => {
  const stack = "const undos = []; undos.push(() => refund(flow));";
  const bodies = [
    "TRY catch { UNDO; }",
    ...[
      "UNDO; throw e;",
      "return UNDO;",
      "const id = UNDO;",
      "yield* flow.ask('bank', { type: 'refund' });",
      "yield* flow.child('refund', null);",
      "yield* flow.run('refund', { reason: e.message });",
      "yield* flow.shield(flow.run('refund', null));",
      "yield* flow.all([pause(flow), refund(flow)]);",
      "yield* flow.race([flow.sleep(1), refund(flow)]);",
      "yield* flow.all(x.map((each) => flow.run('refund', each)));",
      "yield* flow.all(x.map((each) => flow.run('refund', [each, e.message])));",
      "const all = []; for (const each of x) all.push(refund(flow)); yield* flow.all(all);",
      "const task = refund(flow); yield* task;",
      "yield* refundAndThrow(flow, e);",
      "yield* compensate(flow);",
      "yield* pause(flow); UNDO;",
      "try { UNDO; } catch {}",
      "try { throw e; } finally { UNDO; }",
      "for (let i = 0; i < x.length; i++) UNDO;",
      "do { UNDO; } while (x);",
    ].map(inCatch),
    `${stack} TRY catch { for (const undo of undos.reverse()) yield* undo(); }`,
    `${stack} TRY catch { while (undos.length > 0) yield* flow.shield(undos.pop()!()); }`,
    `${stack} TRY catch { yield* flow.all(undos.map((undo) => undo())); }`,
    `class Saga { undos = []; *undo() { for (const each of this.undos) yield* each(); } } \
      const saga = new Saga(); TRY catch { yield* saga.undo(); }`,
    "function* book(f) { try { yield* risky(f, x); } catch { yield* refund(f); } } yield* book(flow);",
    "function* saga(act, undo) { try { yield* act(); } catch { yield* undo(); } } \
      yield* saga(() => risky(flow, x), () => refund(flow));",
  ];
  assertEquals(missed("catch", bodies), []);
});

Deno.test("taskProblems() warns of a guard that lets a bug through", () => {
  const bodies = [
    "if (e instanceof CancelledError) throw e; UNDO;",
    "if (e instanceof StepFailedError) throw e; UNDO;",
    "if (!(e instanceof CancelledError)) UNDO;",
    "if (e instanceof Error) UNDO;",
    "if (e instanceof TypeError) throw e; UNDO;",
    "if (e) UNDO;",
    "if (e.name !== 'CancelledError') UNDO;",
    "if (e.code === 'declined') return; UNDO;",
    "if (isCancel(e)) throw e; UNDO;",
    "if (isExpected(e)) throw e; UNDO;",
    "if (isKnown(e)) flow.progress(1); UNDO;",
    "if (isKnown(e)) UNDO; else yield* refund(flow);",
    "if (e instanceof StepFailedError || x.paid) UNDO;",
    "if (!isExpected(e) && x.strict) throw e; UNDO;",
    "if (x.paid) UNDO;",
    "if (x.paid || isKnown(e)) UNDO;",
    "const part = 'car'; if (x.includes(part)) UNDO;",
    "console.log(e); UNDO;",
    "UNDO; if (!isExpected(e)) throw e;",
    "switch (e.name) { case 'CancelledError': throw e; default: UNDO; }",
    "switch (e.name) { case 'CancelledError': throw e; } UNDO;",
    "switch (x.kind) { case 'paid': UNDO; }",
  ];
  assertEquals(missed("catch", bodies.map(inCatch)), []);
});

Deno.test("taskProblems() accepts a catch that lets bugs pass, or takes no step with an effect", () => {
  const bodies = [
    "if (!(e instanceof StepFailedError)) throw e; UNDO;",
    "if (!(e instanceof ovid.StepFailedError)) { throw new Error('no', { cause: e }); } UNDO;",
    "if (e instanceof StepFailedError || e instanceof CancelledError) UNDO; throw e;",
    "if (!(e instanceof StepFailedError) && !(e instanceof CancelledError)) throw e; UNDO;",
    "if (e instanceof StepFailedError === false) throw e; UNDO;",
    "if (x.paid && e instanceof Declined) UNDO;",
    "if (!isExpected(e)) throw e; else UNDO;",
    "if (!isExpected(e)) return 'gave up'; UNDO;",
    "if (e.name === 'StepFailedError') UNDO;",
    "if ((e as Error)?.name !== 'StepFailedError') throw e; UNDO;",
    "if (e.code !== 'declined') throw e; UNDO;",
    "if (e.code === 402) UNDO;",
    "if (e.code === x.code) UNDO;",
    "if ('step' in e) UNDO;",
    "if (e.message.includes('declined')) UNDO;",
    "if (['StepFailedError', 'CancelledError'].includes(e.name)) UNDO;",
    "if ([StepFailedError, CancelledError].some((kind) => e instanceof kind)) UNDO;",
    "const { name } = e; if (name !== 'StepFailedError') throw e; UNDO;",
    "const failure = e as StepFailedError; if (failure.step === 'ship') UNDO;",
    "const expected = isExpected(e); if (expected) UNDO;",
    "if (isKnown(e)) UNDO;",
    "if (x.strict || !isKnown(e)) throw e; UNDO;",
    "if (!isKnown(e)) throw e; UNDO;",
    "isExpected(e) && (UNDO);",
    "yield* (isExpected(e) ? refund(flow) : pause(flow));",
    "for (const each of isExpected(e) ? x : []) UNDO;",
    "for (const each of x) { if (!isExpected(e)) break; UNDO; }",
    "passBugs(e); UNDO;",
    "assert(e instanceof StepFailedError); UNDO;",
    "yield* refundIfFailed(flow, e);",
    "yield* flow.shield(refundIfFailed(flow, e));",
    "yield* compensate(flow, e);",
    "switch (e.name) { case 'StepFailedError': case 'CancelledError': UNDO; }",
    "switch (e.code) { case 402: break; default: throw e; } UNDO;",
    "switch (true) { case e instanceof StepFailedError: UNDO; break; default: throw e; }",
    "switch (e.constructor) { case StepFailedError: UNDO; }",
    "throw e;",
    "flow.publish({ type: 'failed' }); yield* flow.sleep(1); yield* flow.signal('go');",
    "yield* flow.all(x.map(() => pause(flow)));",
    "x.push(() => refund(flow));",
    "function* again(n) { yield* flow.sleep(1); yield* again(e); } yield* again(e);",
    "if (x.a) x.b(e); ".repeat(2_000),
  ].map(inCatch);
  bodies.push(
    "TRY catch ({ code }) { if (code === 'declined') UNDO; }",
    "while (x) { TRY catch (e) { if (!isExpected(e)) continue; UNDO; } }",
    "function* lines() { try { yield x.a; } finally { yield* x.rest(); } }",
  );
  assertEquals(refused(bodies), []);
});

Deno.test("taskProblems() warns of a finally that a bug reaches", () => {
  const bodies = [
    "TRY finally { UNDO; }",
    "TRY finally { if (x.held) yield* refund(flow); }",
    "TRY catch (e) { if (!isExpected(e)) throw e; UNDO; } finally { UNDO; }",
    "let done = false; try { yield* risky(flow, x); done = true; } finally { if (!done) UNDO; }",
    "let held = false; try { held = true; yield* risky(flow, x); } finally { if (held) UNDO; }",
    "let failed = false; TRY catch (e) { failed = true; throw e; } finally { if (failed) UNDO; }",
    "let error; TRY catch (e) { error = e; throw e; } finally { if (error !== undefined) UNDO; }",
    "let stop = false; TRY catch (e) { stop = isCancel(e); throw e; } finally { if (!stop) UNDO; }",
  ];
  assertEquals(missed("finally", bodies), []);
});

Deno.test("taskProblems() accepts a finally that skips its step after a bug", () => {
  const bodies = [
    "let bug = false; TRY catch (e) { bug = !isExpected(e); throw e; } finally { if (!bug) UNDO; }",
    "let bug = false; TRY catch (e) { bug = !isKnown(e); throw e; } finally { if (!bug) UNDO; }",
    "let undo = false; TRY catch (e) { passBugs(e); undo = true; throw e; } finally { if (undo) UNDO; }",
    "let undo; TRY catch (e) { if (isKnown(e)) undo = true; throw e; } finally { if (undo) UNDO; }",
    "TRY catch (e) { if (isExpected(e)) x.undo = true; throw e; } finally { if (x.undo) UNDO; }",
    "let error; TRY catch (e) { error = e; throw e; } finally { if (isExpected(error)) UNDO; }",
    "let done = false; try { yield* risky(flow, x); done = true; } finally { if (done) UNDO; }",
    "TRY catch { return 'gave up'; } finally { UNDO; }",
    "TRY catch { throw new Declined('no'); } finally { UNDO; }",
    "TRY finally { flow.progress(1); yield* pause(flow); }",
  ];
  assertEquals(refused(bodies), []);
});

Deno.test("taskProblems() refuses a block only if the try block may throw by accident", () => {
  const undoing = (body: string): string => `try { ${body} } catch (e) { UNDO; throw e; }`;
  const safe = [
    "yield* flow.run('ship', null);",
    "const id = yield* flow.run('ship', { x, key: flow.key, id: x?.id }); return `sent ${id}`;",
    "yield* flow.all([pause(flow), refund(flow)]);",
    "const ids = []; for (const part of ['car', 'hotel']) ids.push(yield* flow.run('book', part));",
    "if (!(yield* flow.signal('go'))) throw new NonRetryableError('no');",
    "yield* pause(flow); throw new Declined('no');",
  ];
  const risky = [
    "const { id } = yield* flow.run('ship', null);",
    "yield* flow.run('ship', JSON.parse(x));",
    "yield* flow.run('ship', misspelt);",
    "yield* flow.run('ship', [...x]);",
    "yield* flow.run('ship', x?.a.b);",
    "for (const each of x) yield* pause(flow);",
    "yield* risky(flow, x);",
    "yield* task;",
    "yield* x;",
    "throw new RangeError('no');",
    "throw new Error('no');",
  ];
  assertEquals(refused(safe.map(undoing)), []);
  const withTask = (body: string): string =>
    `const task = risky(flow, x); yield* pause(flow); ${body}`;
  assertEquals(
    missed(
      "catch",
      risky.map(undoing).map((body) => body.includes("task") ? withTask(body) : body),
    ),
    [],
  );
});

Deno.test("taskProblems() lets a catch handle the error of a computation", () => {
  const parsing = (body: string): string => `try { x = JSON.parse(x); } catch (e) { ${body} }`;
  const handling = ["UNDO;", "UNDO; return 1;", "UNDO; throw new NonRetryableError('no');"];
  assertEquals(refused(handling.map(parsing)), []);
  assertEquals(missed("catch", [parsing("UNDO; throw e;")]), []);
});

Deno.test("taskProblems() takes a plain Error for a bug unless recover is false", () => {
  const bodies = [
    "try { yield* pause(flow); throw new Error('no'); } catch { UNDO; }",
    inCatch("if (e.name !== 'Error') throw e; UNDO;"),
  ];
  assertEquals(missed("catch", bodies), []);
  assertEquals(refused(bodies, false), []);
  assertEquals(missed("catch", [inCatch("UNDO;")], false), []);
});

Deno.test("taskProblems() gives advice that ends the error", () => {
  const [caught] = problemsOf(inCatch("UNDO;"));
  const [cleanup] = problemsOf("TRY finally { UNDO; }");
  assert(caught !== undefined && cleanup !== undefined);
  assertEquals([caught.severity, cleanup.severity], ["error", "error"]);
  assertEquals(
    describeProblem(caught).split(". Begin")[0],
    "main.ts:5:40: this catch block takes the step at main.ts:5 even after a bug, such as a TypeError. " +
      "Fixing the bug cannot take that step back, so the run may finish with its work undone",
  );
  const quoted = ({ hint = "" }: Problem): string[] =>
    Array.from(hint.matchAll(/"(.*?)"/g), ([, code = ""]) => code);
  const [flag, handler, test] = quoted(cleanup);
  const mended = [
    `TRY catch (error) { ${quoted(caught)[0]} UNDO; }`,
    `${flag} TRY ${handler} finally { ${test} UNDO; }`,
  ];
  assertEquals(refused(mended), []);
});

Deno.test("taskProblems() finds nothing in the workflows of the examples", () => {
  const filesIn = (folder: string): string[] =>
    [...Deno.readDirSync(folder)].flatMap(({ name, isDirectory }) => {
      if (isDirectory && name !== "node_modules") return filesIn(join(folder, name));
      return name.endsWith(".ts") ? [join(folder, name)] : [];
    });
  const files = filesIn(fromFileUrl(new URL("../../examples", import.meta.url)));
  const workflows = files.filter((file) => Deno.readTextFileSync(file).includes("defineWorkflow("));
  assert(workflows.length > 0);
  const problems = taskProblems(workflows, {
    read: (file) => Deno.readTextFileSync(file),
    resolve: (specifier, importer) =>
      files.find((file) => file === join(importer, "..", specifier)),
  });
  assertEquals(problems.map(describeProblem), []);
});
