/** A user's module, as the program that drives it sees it. In a simulated run, both are in one Node.js process. */
export interface ClientModule {
  /** Name of its file, for messages. */
  readonly name: string;
  /** Evaluates the file, with new variables at each call. The files and packages that it imports load only once. */
  load(): Promise<object>;
  /** Begins a list of the TCP connections that the process opens. */
  watchConnections(): OpenedConnections;
  /** Present in a live run, where the module is in a real process. It calls a function that serves the module there. */
  readonly callRemote?: (name: string, parameters: readonly unknown[]) => Promise<unknown>;
}

export interface OpenedConnections {
  /** Adds no more connections to the list. */
  stop(): void;
  /** Closes those that are still open. */
  destroy(): void;
}
