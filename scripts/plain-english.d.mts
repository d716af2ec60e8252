export interface Offence {
  readonly sentence: string;
  readonly advice: string;
}
export function offencesIn(text: string): Offence[];
export function offencesInMessage(text: string): Offence[];
export function paragraphsOf(comment: string): string[];
export function paragraphsOfPage(page: string): string[];
export function privateWordsIn(text: string): Offence[];
