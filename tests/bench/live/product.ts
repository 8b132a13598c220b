// What `bench live` needs of Ovid and of its peer.

export interface LiveMessage {
  /** The id of its row. */
  readonly slot: number;
  /** It counts the posts to a channel from 1. */
  readonly serial: number;
  readonly text: string;
}

/** One reader, with a connection of its own. */
export interface LiveReader {
  /** Takes nothing more, but stays connected. */
  stall(): void;
  close(): unknown;
}

export interface LiveProduct {
  post(channel: string, message: LiveMessage): Promise<unknown>;
  /** Resolves once the reader gets each later message. */
  follow(channel: string, onMessage: (serial: number) => void): Promise<LiveReader>;
}
