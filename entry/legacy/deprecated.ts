// The names that `ovid` had before there were `ovid/grid`, `ovid/sim` and `ovid/replicate`. Programs that import them from
// `ovid` keep working. They bring in most of Ovid, so plugins that use none of them skip this file: box/plugins/shortcut.ts.

export {
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type AgentEntry,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type AgentShape,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  agentsOf,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Answer,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Append,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Batch,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type BoxEnd,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type BoxId,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type BoxLog,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  builtIns,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  checkGrid,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type CheckOptions,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  compareBytes,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Connection,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  copyData,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  copyJson,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Data,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  decodeData,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  definitionsOf,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  deriveSeed,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  describeIssues,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  describeProblem,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type DeviceEvent,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type DeviceEvents,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type DeviceName,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type DeviceOutput,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type DeviceOutputs,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type DirectMessage,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Done,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Draft,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type DraftEntry,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type DurableImage,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  encodeData,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Envelope,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Fault,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Grid,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  gridOf,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  gridSchema,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  Host,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type HostCounters,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type HostOptions,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type HttpAnswer,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type HttpEvent,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type HttpOutput,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type HttpRequest,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Infer,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Input,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  isAgentDefinition,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  isLoopback,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  isToken,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Journal,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type JournalOptions,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Listener,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Loaded,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type LoaderOptions,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  loadTypes,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type LookUp,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  Membership,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  memoryJournal,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  MemoryNetwork,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type MemoryNetworkOptions,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  MemoryStore,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Message,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  noSource,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Note,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  oneLine,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type OpenedJournal,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  openJournal,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Outgoing,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Output,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  OvidError,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  parseBox,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type ParsedGrid,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  parseGrid,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type ParseOptions,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  parseSeed,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Place,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  portMax,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Print,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Problem,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Random,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Schema,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type SchemaIssue,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  seededRandom,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  seedMax,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Source,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type StartReason,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  summariseGrid,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Target,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  tcp,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Text,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  TextWriter,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  toJsonSchema,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Transport,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Upkeep,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  validate,
  /** @ignore @deprecated Import it from `ovid/grid`. */
  type Validation,
} from "../../box/building_blocks.ts";

export {
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type AgentView,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type BoxEvent,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Call,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Cast,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type CastOptions,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type CheckedSimulation,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type CheckLimits,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  checkLinearizable,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  checkSimulation,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Climate,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Count,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  counterModel,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  defineCast,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  defineInvariant,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  defineScenario,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  defineWorkload,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Delay,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type DiskCounters,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type DiskOptions,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Effects,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Exposure,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Failure,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type FaultKind,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  formatEvent,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  gridScenario,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type GridSimulation,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  History,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  historyLines,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type HttpWorld,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Invariant,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  kvModel,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  kvsCast,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type LinkEvent,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  machineModel,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Mail,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type MailSettings,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Model,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type NamedInvariant,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type NetworkCounters,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type NetworkOptions,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Observer,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  parseHistory,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Passage,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type PlainAgent,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type PlainRoutes,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Play,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Quorum,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  retell,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type RetellOptions,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type RigOptions,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type RunUntilOptions,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Scenario,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Seldom,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Sent,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  SimulatedExchange,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  SimulatedHttp,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Simulation,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Sizes,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Stage,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Story,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  storyOf,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Teller,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type TerminalSettings,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Transcript,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Typed,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Verdict,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  verdictLines,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type View,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  vrCast,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Workload,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type WorldEvent,
  /** @ignore @deprecated Import it from `ovid/sim`. */
  type Written,
} from "../../sim/mod.ts";

export {
  /** @ignore @deprecated Import it from `ovid/replicate`. */
  type AnyMachine,
  /** @ignore @deprecated Import it from `ovid/replicate`. */
  builtInMachines,
  /** @ignore @deprecated Import it from `ovid/replicate`. */
  defineMachine,
  /** @ignore @deprecated Import it from `ovid/replicate`. */
  type Machine,
  /** @ignore @deprecated Import it from `ovid/replicate`. */
  type Machines,
  /** @ignore @deprecated Import it from `ovid/replicate`. */
  makePaxosMember,
  /** @ignore @deprecated Import it from `ovid/replicate`. */
  makeVrReplica,
  /** @ignore @deprecated Import it from `ovid/replicate`. */
  type PaxosMemberOptions,
  /** @ignore @deprecated Import it from `ovid/replicate`. */
  type VrReplicaOptions,
  /** @ignore @deprecated Import it from `ovid/replicate`. */
  type VrRules,
  /** @ignore @deprecated Import it from `ovid/replicate`. */
  vrRules,
} from "../../agents/mod.ts";
