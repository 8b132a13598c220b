// The part of the sandbox code that every box loads; the rest is loaded with the first sandbox.

/** The limits of a sandbox. */
export interface SandboxLimits {
  /** How long handlers may run before their process is killed, in milliseconds. */
  readonly stepMs: number;
  /** How long it may take to load a plugin and to start its agent. */
  readonly loadMs: number;
  /** The heap limit of its process; about as much again is allowed outside the heap. */
  readonly heapMegabytes: number;
}

/** The default limits of a sandbox. */
export const sandboxLimits: SandboxLimits = { stepMs: 1000, loadMs: 15_000, heapMegabytes: 128 };
