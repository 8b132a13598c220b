// What a benchmark consists of. Each contender gets a turn: a new driver process starts its servers,
// alone on the machine, and measures the rows in their order.

import type { Needs } from "./needs.ts";
import type { Servers } from "./servers.ts";

/** `Subject` is what the rows call: the same interface for Ovid and for its peers. */
export interface Benchmark<Subject = unknown> {
  /** One line, for the list of benchmarks. */
  readonly summary: string;
  /** Further lines for `--help`. */
  readonly details?: string;
  /** What the driver runs on. Node is what the clients of all products usually run on. */
  readonly runtime: "node" | "deno";
  /** The default of `--rounds`. */
  readonly rounds: number;
  readonly contenders: readonly BenchContender<Subject>[];
  readonly rows: readonly BenchRow<Subject>[];
}

/** A product in one setup. */
export interface BenchContender<Subject = unknown> {
  readonly name: string;
  readonly title: string;
  readonly needs: Needs;
  /** The names of the contenders by whose figures the table divides this one's. */
  readonly peers?: readonly string[];
  /** A peer that `start` runs too, if it is installed, so that the two can take short turns within each row. */
  readonly companion?: { readonly name: string; readonly needs: Needs };
  /** Starts the servers, and resolves once the rows can begin. */
  start(site: TurnSite): Promise<Subject>;
}

export interface BenchRow<Subject = unknown> {
  readonly name: string;
  readonly title: string;
  /** The time that is added to each sync of the servers during this row. */
  readonly syncMs?: number;
  /** @throws {Error} if a call fails, or an answer is wrong. */
  measure(subject: Subject, site: TurnSite): Promise<RowFigures>;
}

/** The measurements of one row, by the headings of their columns. */
export type RowFigures = Readonly<Record<string, number | undefined>>;

/** The figures of one turn, by the names of the rows. */
export type TurnFigures = Readonly<Record<string, RowFigures>>;

/** The flags that all turns get. */
export interface Settings {
  /** Replaces the duration of each load. */
  readonly ms: number | undefined;
  /** How many entities a benchmark creates before its rows, if it creates any. */
  readonly size: number;
  readonly seed: number;
  /** Further fields for the measured agent's entry in the grid file. */
  readonly entry: object;
  /** The folder whose node_modules has the packages of the peers. */
  readonly packages: string;
}

/** What the driver is told about its turn. All paths are absolute. */
export interface TurnPlan extends Settings {
  readonly contender: string;
  /** Whether the contender has a companion that is installed. */
  readonly hasCompanion: boolean;
  readonly rows: readonly string[];
  /** The executable of Ovid. */
  readonly ovid: string;
  /** The executable of Deno. */
  readonly deno: string;
  /** The folder tests/bench. A bundled driver cannot find it by itself. */
  readonly sources: string;
  /** The folder of the bundles for Node. */
  readonly programs: string;
  /** An empty folder for the servers. */
  readonly folder: string;
  /** The file to which the driver writes its {@linkcode TurnFigures}. */
  readonly figuresFile: string;
  /** The figures of this side's rivals in this round, by name; empty until a rival's turn. */
  readonly rivals: Readonly<Record<string, TurnFigures>>;
  readonly freePorts: readonly number[];
}

/** What a contender and its rows work with. */
export interface TurnSite extends TurnPlan {
  readonly servers: Servers;
  /** Addresses on loopback that this turn has not used yet. */
  takeAddresses(count: number): string[];
}
