// A world for the tests of judges and simulated users: the test sets the states of the replicas and reports the events.
// So it reaches states that few seeds reach, and those that only a broken protocol has.

/** Each replica lives on a box with its own name, and all clocks are right. */
export class ScriptedWorld {
  readonly now = 0;
  readonly nowUs = 0;
  readonly boxes: ReadonlyMap<string, string>;
  readonly #states: Readonly<Record<string, unknown>>;
  readonly #observers: ((event: object) => void)[] = [];
  readonly #planned: (() => void)[] = [];
  readonly #lines: string[] = [];

  constructor(states: Readonly<Record<string, unknown>>) {
    this.#states = states;
    this.boxes = new Map(Object.keys(states).map((agent) => [agent, agent]));
  }

  /** Tells the judges of an event on the box of `agent`. */
  report(agent: string, kind: string, fields: object = {}): void {
    const event = { kind, box: agent, atUs: this.nowUs, ...fields };
    for (const observer of this.#observers) observer(event);
  }

  /** Carries out all that users have planned, and returns what they have typed since the last call. */
  typed(): string[] {
    while (this.#planned.length > 0) this.#planned.shift()?.();
    return this.#lines.splice(0);
  }

  at(_ms: number, act: () => void): void {
    this.#planned.push(act);
  }

  line(_agent: string, text: string): void {
    this.#lines.push(text);
  }

  get grid(): { boxes: string[]; agents: ReadonlyMap<string, never> } {
    return { boxes: [...this.boxes.values()], agents: new Map() };
  }

  isUp(): boolean {
    return true;
  }

  probe(agent: string): { readonly state: unknown } {
    return { state: this.#states[agent] };
  }

  observe(observer: (event: object) => void): void {
    this.#observers.push(observer);
  }

  stateOf(agent: string): unknown {
    return this.#states[agent];
  }

  boxOf(agent: string): string {
    return agent;
  }

  clock(): { now(us: number): number; reaches(ms: number): number } {
    return { now: (us) => us / 1000, reaches: (ms) => ms * 1000 };
  }
}

/** What a judge calls when a rule is broken. */
export function violated(what: string): never {
  throw new Error(what);
}
