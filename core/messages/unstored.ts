// The warning that a restart would change a durable state, which has a getter or a subclass in it. ../host/replay_check/ finds such states.

/** The event of the warning. Its detail has `handler`, `field`, `why`, and the `key` of an entity. */
export const unstoredEvent = "state.unstored";

/** What the log and the rig say after the detail. */
export const unstoredMeaning: string =
  "a restart or a failover would change this state. Keep getters and subclasses out of what durable() and apply() make";
