// Runs the system's programs, without blocking the clients whose calls are being timed.

/** @throws {Error} with the program's own message, if it fails. */
export async function execute(command: string, ...args: string[]): Promise<void> {
  const { success, stderr } = await new Deno.Command(command, { args }).output();
  if (success) return;
  throw new Error(`Cannot run ${command} ${args.join(" ")}: ${new TextDecoder().decode(stderr)}`);
}
