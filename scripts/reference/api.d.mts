export interface Member {
  readonly name: string;
  /** Its doc comment without tags; `""` if it has none. */
  readonly comment: string;
}

export interface Export extends Member {
  /** The source that declares it, from the root of the repository. */
  readonly file: string;
  /** False for a type. */
  readonly isValue: boolean;
  readonly isFault: boolean;
  /** The public members of a type. */
  listMembers(): Member[];
}

export interface EntryPoint {
  readonly name: string;
  readonly exports: readonly Export[];
}

/** Asks the compiler for the public exports of each entry point. It takes some seconds. */
export function readApi(root: string): EntryPoint[];

/** The blocks of the index in docs/reference/api.md. */
export function formatApi(api: readonly EntryPoint[]): string[];
