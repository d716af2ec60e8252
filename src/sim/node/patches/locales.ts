/** Captured before the patches. ICU has data for fewer locales in some of these. */
const SERVICES: readonly { supportedLocalesOf(locale: string): string[] }[] = [
  Intl.DateTimeFormat,
  Intl.Collator,
  Intl.PluralRules,
];

const supported = new Map<string, boolean>();

/** True if a call with these locales uses that of the host: `undefined`, an empty list, and names without data, such as "default". */
export function usesHostLocale(locales: unknown): boolean {
  if (typeof locales === "string") return !supported.getOrInsertComputed(locales, isSupported);
  if (locales instanceof Intl.Locale) return usesHostLocale(locales.toString());
  // The call itself rejects null.
  return locales !== null && Array.from(Object(locales) as ArrayLike<unknown>).every(usesHostLocale);
}

function isSupported(locale: string): boolean {
  try {
    return SERVICES.every((service) => service.supportedLocalesOf(locale).length > 0);
  } catch {
    // The call itself rejects an invalid name.
    return true;
  }
}
