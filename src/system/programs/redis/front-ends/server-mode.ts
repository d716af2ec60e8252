/** State that faults impose on a server and all its doors. */
export interface Mood {
  /** False while the server answers no client. */
  isServing: boolean;
  /** Delay of each reply. */
  slowMs: number;
}
