/** A user's module, as the program that drives it sees it. Both run in one simulated Node.js process. */
export interface ClientModule {
  /** Name of its file, for messages. */
  readonly name: string;
  /** Evaluates the file, with new variables at each call. The files and packages that it imports load only once. */
  load(): Promise<object>;
  /** Begins a list of the TCP connections that the process opens. */
  watchConnections(): OpenedConnections;
}

export interface OpenedConnections {
  /** Adds no more connections to the list. */
  stop(): void;
  /** Closes those that are still open. */
  destroy(): void;
}
