export interface KnownBug {
  readonly name: string;
  readonly scenario: string;
  readonly system?: string;
  readonly finding: { readonly rules: readonly string[]; readonly message?: RegExp };
}

export const KNOWN_BUGS: readonly KnownBug[];
export const HUNTED_BUGS: readonly KnownBug[];
