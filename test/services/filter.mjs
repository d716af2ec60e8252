// Selects services and mistakes by words, as in `leader,sql|redis,!fenced`.
import { CHOICES, EXTRAS, TRAITS } from "./generate.mjs";
import { HARMS, MISTAKES } from "./mistakes.mjs";

export const WORDS = {
  ...CHOICES,
  extra: Object.keys(EXTRAS),
  trait: Object.keys(TRAITS),
  form: ["correct", "mistake"],
  harm: HARMS,
  group: ["misuse", "for-good"],
  mistake: MISTAKES.map(({ name }) => name),
};

/**
 * Keeps what meets every term. A term is a word or the number of a service, several of them with `|` between, or one after `!`.
 *
 * @throws {RangeError} for an unknown word.
 */
export function select({ services, planted }, filter) {
  const known = [...Object.values(WORDS).flat(), ...services.map(({ id }) => id)];
  const terms = filter === "" ? [] : filter.split(",").map((term) => term.trim().split("|"));
  for (const word of terms.flat()) {
    if (!known.includes(word.replace(/^!/, ""))) throw new RangeError(`--filter has the unknown word "${word}".`);
  }
  const matches = (words) =>
    terms.every((term) => term.some((word) => words.includes(word.replace(/^!/, "")) !== word.startsWith("!")));
  return {
    services: services.filter(({ id, words }) => matches(["correct", id, ...words])),
    planted: planted.filter(({ service, words }) => matches(["mistake", service.id, ...words])),
  };
}
