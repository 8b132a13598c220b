// The environment of a program that is graded or checked. The grader's own may have secrets, such as
// the token of a CI job.

/** The variables that say where a language's tools and libraries are, and hold no secret. */
const toolchains = [
  "JAVA_HOME",
  "CLASSPATH",
  "GOROOT",
  "GOPATH",
  "GOCACHE",
  "GOMODCACHE",
  "CARGO_HOME",
  "RUSTUP_HOME",
  "PYTHONPATH",
  "VIRTUAL_ENV",
  "NODE_PATH",
  "DENO_DIR",
  "LD_LIBRARY_PATH",
];

const passed: ReadonlySet<string> = new Set([
  "PATH",
  "HOME",
  "TMPDIR",
  "LANG",
  "LANGUAGE",
  ...toolchains,
]);

/** The few variables of this process that a submission gets. */
export function minimalEnvironment(): Record<string, string> {
  const own = Object.entries(Deno.env.toObject());
  return Object.fromEntries(own.filter(([name]) => passed.has(name) || name.startsWith("LC_")));
}
