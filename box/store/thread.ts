// Starts the threads that work on stores. Their code is passed as text, since a bundled program has no module for them.

/**
 * Calls `main(parts)` in a new thread. Each part is a function or a JSON value. Neither `main` nor a part may use anything
 * of its module: it has only its parameters and the globals.
 */
export function startThread<Parts extends object>(
  main: (parts: Parts) => void,
  parts: Parts,
): Worker {
  const fields = Object.entries(parts).map(([name, part]) =>
    `${name}: ${typeof part === "function" ? part : JSON.stringify(part)}`
  );
  const source = `(${main})({ ${fields.join()} })`;
  return new Worker(`data:text/javascript,${encodeURIComponent(source)}`, { type: "module" });
}
