/** State that faults impose on a server and all its front ends. */
export interface ServerMode {
  /** False while the server answers no client. */
  isServing: boolean;
  /** Delay of each reply. */
  slowMs: number;
}
