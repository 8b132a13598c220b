// Makes the real clock, randomness, timers, files, network and locale throw inside simulated
// handlers. A handler that used them would act differently in each run or on each machine, and no
// seed could repeat it. The error names what to use instead. A third-party package may still read
// them, and gets values from simulated_machine.ts. The functions are only replaced for as long as
// needed, since a test runner shares them.

import { fieldsOf } from "../../core/data/record.ts";
import { asHandler, isInHandlers, outsideHandlers } from "../../core/in_handlers.ts";
import { describeImpureCall, impureFunctions } from "../../core/pure_code.ts";
import { packageCalling } from "../../core/call_site.ts";
import { readMachine } from "./simulated_machine.ts";
import { type Real, type Substitute, substitutes, withLocaleAt } from "./substitutes.ts";

/** Thrown when a step breaks a rule that holds for all agents. It is never an expected failure. */
export class StepError extends TypeError {}

/** Thrown when a handler uses something that the seed does not control. */
export class AmbientError extends StepError {
  override readonly name = "AmbientError";
  /** The error message to use instead if a scripted client made the forbidden call. @internal */
  declare forClient?: string;
}

/** The first forbidden call that has not been reported. Its handler may have caught the error. */
let refusal: AmbientError | undefined;

export function takeRefusal(): AmbientError | undefined {
  const taken = refusal;
  refusal = undefined;
  return taken;
}

let isMuted = false;

/** Calls `act` with the console output of handlers suppressed. */
export function muted<T>(act: () => T): T {
  const before = isMuted;
  isMuted = true;
  try {
    return act();
  } finally {
    isMuted = before;
  }
}

/**
 * Calls `act`, which runs handlers, with the nondeterministic globals guarded. Calls may nest, as
 * when a box is started. Guards that this call installs stay until the caller awaits something,
 * because installing them takes longer than a hundred steps.
 */
export function inHandlers<T>(act: () => T): T {
  if (guardUsers === 0) void Promise.resolve().then(guardHandlers());
  return asHandler(act);
}

/** What to use in place of a forbidden call. */
type Advice = { readonly handler: string; readonly client: string };

const chance = { handler: "ctx.random()", client: "client.random() or client.uuid()" };
const clock = { handler: "ctx.now", client: "client.wallNow" };
const timeOfDay = { handler: "ctx.wallNow", client: "client.wallNow" };
const timer = { handler: "ctx.setAlarm()", client: "client.sleep()" };
const mail = { handler: "messages to a program outside the grid", client: "a stand-in" };
const file = { handler: "attrs or the file device", client: "a stand-in" };
const locale = { handler: 'a locale such as "en"', client: 'a locale such as "en"' };
const readings = { chance, clock, timeOfDay };

/** `rest` stands for all functions of an owner that are not listed before. */
type Names = readonly string[] | "rest";

/** The guarded functions by their owner, and what to use instead. */
const forbidden: readonly (readonly [owner: string, names: Names, instead: Advice])[] = [
  ...impureFunctions.map(([owner, names, reading]) => [owner, names, readings[reading]] as const),
  ["Temporal.Now", "rest", timeOfDay],
  ["AbortSignal", ["timeout"], timer],
  ["", ["setTimeout", "setInterval", "setImmediate", "queueMicrotask"], timer],
  ["process", ["nextTick"], timer],
  ["", ["fetch", "WebSocket", "EventSource", "Worker", "BroadcastChannel"], mail],
  ["Deno", ["connect", "connectTls", "listen", "serve", "resolveDns", "Command"], mail],
  // Files, and what differs between machines.
  ["Deno.env", "rest", file],
  ["Deno", "rest", file],
];

const formats = ["toLocaleString", "toLocaleDateString", "toLocaleTimeString"];

/**
 * Functions that take the machine's language unless the argument with this index names a locale.
 */
const localized: readonly (readonly [owner: string, names: Names, index: number])[] = [
  ["String.prototype", ["localeCompare"], 1],
  ["String.prototype", ["toLocaleLowerCase", "toLocaleUpperCase"], 0],
  ["Number.prototype", formats, 0],
  ["BigInt.prototype", formats, 0],
  ["Date.prototype", formats, 0],
  ["Intl", "rest", 0],
];

// deno-lint-ignore ovid/virtual -- what is replaced here is what the rule forbids
const globalObject: object = globalThis;

/** How many callers of `guardHandlers` still need the guards. */
let guardUsers = 0;
/** For each installed guard, the function that removes it. */
const restorers: (() => void)[] = [];
/**
 * The original function behind each guard. A test that mocked a guard may restore that guard after
 * it was removed.
 */
const originals = new WeakMap<AnyFunction, AnyFunction>();

/**
 * Replaces the forbidden functions by guards, and returns a function that restores them. Call it
 * before plugins are loaded: a function that a module saved earlier is not guarded.
 */
export function guardHandlers(): () => void {
  if (guardUsers++ === 0) installGuards();
  return () => {
    if (--guardUsers > 0) return;
    for (const restore of restorers.splice(0).reverse()) restore();
  };
}

function installGuards(): void {
  for (const [path, names, instead] of forbidden) {
    replaceAll(path, names, (name) => refusing(`${path && `${path}.`}${name}()`, instead));
  }
  for (const [path, names, index] of localized) {
    replaceAll(path, names, (name) => {
      const what = `${path === "Intl" ? "Intl." : ""}${name}() without one`;
      const isFine = (args: readonly unknown[]) => args[index] !== undefined;
      return refusing(what, locale, { isFine, substitute: withLocaleAt(index) });
    });
  }
  // A date made from a given time is deterministic.
  const isGiven = (args: readonly unknown[], isNew: boolean) => isNew && args.length > 0;
  const trap = refusing("Date()", timeOfDay, { isFine: isGiven });
  replace(globalObject, "Date", trap);
  replaceVariables();
  // Node's console, and that of a test runner, use timers and clocks.
  const outside: Trap = {
    apply: (target, self, args) =>
      isMuted ? undefined : outsideHandlers(() => Reflect.apply(target, self, args)),
  };
  replaceAll("console", "rest", () => outside);
}

/**
 * The names of the functions of `owner` that `forbidden` does not list under `path`. `Deno.inspect`
 * is left out, since it depends only on its arguments.
 */
function restOf(owner: object, path: string): string[] {
  const others = new Set(["inspect"]);
  for (const [of, names] of forbidden) {
    if (of === path && names !== "rest") { for (const name of names) others.add(name); }
  }
  return Object.entries(Object.getOwnPropertyDescriptors(owner))
    .flatMap(([name, { value }]) => typeof value === "function" && !others.has(name) ? name : []);
}

/** Replaces functions of the global object at `path`, if this runtime has it. */
function replaceAll(path: string, names: Names, trapOf: (name: string) => Trap): void {
  let owner = fieldsOf(globalObject);
  for (const part of path.split(".")) if (part !== "") owner = fieldsOf(owner[part]);
  const all = names === "rest" ? restOf(owner, path) : names;
  for (const name of all) replace(owner, name, trapOf(name));
}

// deno-lint-ignore ban-types -- a proxy stands for any function
type AnyFunction = Function;
type Trap = ProxyHandler<AnyFunction>;

/** Wraps `owner[name]` in a proxy, unless this runtime lacks it or does not let us replace it. */
function replace(owner: object, name: string, trap: Trap): void {
  const found: unknown = Reflect.get(owner, name);
  if (typeof found !== "function") return;
  const original = originals.get(found) ?? found;
  if (original !== found) Reflect.set(owner, name, original);
  const before = Object.getOwnPropertyDescriptor(owner, name);
  const { enumerable = true } = before ?? {};
  const value = new Proxy(original, trap);
  originals.set(value, original);
  Reflect.defineProperty(owner, name, { value, enumerable, writable: true, configurable: true });
  restorers.push(() => {
    if (Reflect.get(owner, name) !== value) return;
    if (before === undefined) Reflect.deleteProperty(owner, name);
    else Reflect.defineProperty(owner, name, before);
  });
}

interface Exceptions {
  /** Whether a call with these arguments is deterministic. */
  readonly isFine?: (args: readonly unknown[], isNew: boolean) => boolean;
  /** Answers the call if a package makes it; default: the call's entry in `substitutes`. */
  readonly substitute?: Substitute;
}

function refusing(what: string, instead: Advice, { isFine, substitute }: Exceptions = {}): Trap {
  /** @param trap The proxy trap that was called. The caller is the stack frame below it. */
  function guard(trap: AnyFunction, call: string, args: unknown[], real: Real): unknown {
    const known = substitute ?? substitutes.get(call);
    const caller = known && packageCalling(trap);
    if (known !== undefined && caller !== undefined) {
      const read = {
        ...caller,
        of: known.of,
        call: call.replace("without one", "without a locale"),
      };
      return known.answer(readMachine(read), args, real);
    }
    // Pure code has no `ctx`.
    const impure = Object.values(readings).includes(instead) ? describeImpureCall(call) : undefined;
    const error = new AmbientError(
      impure ?? `a handler must use ${instead.handler} instead of ${call}`,
    );
    error.forClient = `a scripted client must use ${instead.client} instead of ${call}`;
    refusal ??= error;
    throw error;
  }
  function apply(target: AnyFunction, self: unknown, args: unknown[]): unknown {
    if (!isInHandlers() || isFine?.(args, false)) return Reflect.apply(target, self, args);
    return guard(apply, what, args, (...others) => Reflect.apply(target, self, others));
  }
  function construct(target: AnyFunction, args: unknown[], newTarget: AnyFunction): object {
    if (!isInHandlers() || isFine?.(args, true)) return Reflect.construct(target, args, newTarget);
    const real = (...others: unknown[]) => Reflect.construct(target, others, newTarget);
    return guard(construct, `new ${what}`, args, real) as object;
  }
  return { apply, construct };
}

/**
 * Gives packages the environment variables of the simulated machine. In Node, `process.env` calls
 * no function that could be guarded, so it needs a proxy of its own.
 */
function replaceVariables(): void {
  const process = fieldsOf(fieldsOf(globalObject).process);
  const { env } = process;
  if (typeof env !== "object" || env === null) return;
  const readingsFor = (trap: AnyFunction, call: string) => {
    const caller = isInHandlers() ? packageCalling(trap) : undefined;
    return caller && readMachine({ ...caller, of: "environment", call });
  };
  /** The environment that the caller of `trap` sees: simulated for a package, otherwise real. */
  const visible = (trap: AnyFunction, name: string | symbol): object => {
    const isVariable = typeof name === "string" && !(name in Object.prototype);
    const readings = isVariable ? readingsFor(trap, `process.env.${name}`) : undefined;
    if (readings === undefined) return env;
    const value = readings.variable(String(name));
    return value === undefined ? {} : { [name]: value };
  };
  const traps: Required<Pick<ProxyHandler<object>, VariableTrap>> = {
    get: (_, name) => Reflect.get(visible(traps.get, name), name),
    has: (_, name) => name in visible(traps.has, name),
    getOwnPropertyDescriptor: (_, name) =>
      Reflect.getOwnPropertyDescriptor(visible(traps.getOwnPropertyDescriptor, name), name),
    ownKeys: () =>
      Reflect.ownKeys(readingsFor(traps.ownKeys, "process.env")?.machine.variables ?? env),
    // Without this trap, the proxy would define the variable with a descriptor that Node refuses.
    set: (_, name, value) => Reflect.set(env, name, value),
  };
  const replaced = new Proxy(env, traps);
  Reflect.set(process, "env", replaced);
  restorers.push(() => process.env === replaced && Reflect.set(process, "env", env));
}

type VariableTrap = "get" | "has" | "getOwnPropertyDescriptor" | "ownKeys" | "set";
