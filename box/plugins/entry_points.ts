// The values that each of Ovid's entry points exports. The loader needs their names without running
// them, since a box never runs most of that code. A test compares this table with the modules.

/** The names of the exported values, by the specifier of their entry point. */
export const entryPoints: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    "ovid": `agentId CancelledError defineAgent defineWorkflow NonRetryableError plainGrid
      randomInteger RetryAfterError rig StepFailedError text World`,
    "ovid/client": `AgentClient CompactedError GobbyClient GroupClient isTaken KvClient
      OperationError RefusedError SessionError tls`,
    "ovid/grid":
      `applyGrid backupGrid defineService loadGrid OvidError releaseGrid restoreGrid revokeKeys
      startBox startGrid writeKeys`,
    "ovid/replicate": `builtInMachines defineMachine makePaxosMember makeVrReplica paxosRules
      vrRules`,
    "ovid/sim": `checkActivities defineInvariant defineScenario defineScriptedClient defineStandIn
      defineWorkload kvModel OperationError rig simulate SimulatedHttp SimulationError`,
  }).map(([specifier, names]) => [specifier, names.split(/\s+/)]),
);

const reexport = /^\s*export\s*\{([^}]*)\}\s*from\s*["'](ovid[\w/]*)["']/gm;

/**
 * Checks a file's re-exports from Ovid, since esbuild takes a missing name for a type. Ovid's types all begin with a
 * capital.
 *
 * @param modules The names that the entry points have.
 * @throws {SyntaxError} if the file re-exports a value that its entry point lacks.
 */
export function requireReexports(file: string, text: string, modules = entryPoints): void {
  for (const [, list = "", from = ""] of text.matchAll(reexport)) {
    for (const [, name = ""] of list.matchAll(/(?:^|,)\s*(?!type\s)(\w+)/g)) {
      const mayBeType = /^[A-Z]/.test(name) && entryPointOf(name) === undefined;
      if (mayBeType || modules.get(from)?.includes(name) !== false) continue;
      throw new SyntaxError(`In ${file}, '${from}' does not provide an export named '${name}'`);
    }
  }
}

/** The first entry point that exports a value of this name. */
function entryPointOf(name: string): string | undefined {
  return entryPoints.keys().find((specifier) => entryPoints.get(specifier)?.includes(name));
}

/** How the runtime and the bundler report an import of a name that a module lacks. */
const missingExport =
  /'([\w/]+)' does not provide an export named '(\w+)'|No matching export in "host:([\w/]+)" for import "(\w+)"/;

/** What to add to the message of an error, if it says that an entry point lacks a name. */
export function importAdvice(message: string): string | undefined {
  const [, specifier = "", name = ""] = missingExport.exec(message)?.filter(Boolean) ?? [];
  const names = entryPoints.get(specifier);
  if (names === undefined) return undefined;
  if (names.includes(name)) return `a sandboxed plugin cannot import ${name}`;
  const home = entryPointOf(name);
  return home === undefined
    ? `no entry point of Ovid exports ${name}; CHANGELOG.md lists the names that were removed`
    : `write import { ${name} } from "${home}"`;
}
