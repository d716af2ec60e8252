// The offences against plain English that a machine can find, in comments, docs and messages. ESLint reports them in comments
// (`plain-english`, `field-words`), and test/docs/plain-english.test.ts in the pages.

/** Words of a sentence at most. */
const WORDS_MAX = 30;

const PATTERNS = [
  {
    pattern: /^(?:What|Whatever|Who|Whoever|Whom|Whose|How|Whether)\b(?![^.!]*\?)/,
    advice: "Begin with a noun that names the subject.",
  },
  {
    pattern: /\b(?:nobody|somebody|everybody|anybody|whoever|whomever)\b/i,
    advice: "Name the actor: process, caller, listener, client.",
  },
  {
    pattern: /\b(?:the seeds?' (?:words?|names?)|the plan (?:says|has|takes|lists))\b/i,
    advice: "Describe the product, not its history.",
  },
];

/** Words that only this project would use, each with the words of the field. */
const PRIVATE_WORDS = [
  [/\b(?:tells?|told|telling)\b(?![^.]*\bapart\b)/i, "emit, report, log, send or return"],
  [/\b(?:hears?|heard|hearing)\b/i, "receive"],
  [/\banew\b/i, "again"],
  [/\bthe runtime\b/i, "Node.js"],
  [/\bstand-ins?\b/i, "shim or fake"],
  [/\btrap(?:s|ped)?\b/i, "patch"],
  [/\bambient calls?\b/i, "non-deterministic call"],
  [/\bgreet(?:s|ed|ings?)?\b/i, "handshake, SYN or hello"],
  [/\b(?:stands?|stood|standing) still\b/i, "is paused, hangs or is starved"],
  [/\bplanted bugs?\b/i, "mutant"],
  [/\bmend(?:s|ed)?\b/i, "fix"],
  [/\bfencing numbers?\b/i, "fencing token"],
  [/\bways? to fail\b/i, "failure signature"],
  [/\bkept failures?\b/i, "regression case"],
  [/\b(?:storyteller|asides)\b/i, "narrator, side events"],
  [/\bsqueezed\b/i, "delta-coded"],
  [/\bspared\b/i, "excluded"],
  [/\b(?:doors?|moods?)\b/i, "front end, entry point or mode"],
];

/**
 * @param {string} text  One paragraph, without markup.
 * @returns {{ sentence: string, advice: string }[]}
 */
export function privateWordsIn(text) {
  return splitSentences(text).flatMap((sentence) =>
    PRIVATE_WORDS.flatMap(([pattern, standard]) => {
      const word = pattern.exec(sentence.replace(/"[^"]*"/g, "quote"))?.[0];
      return word === undefined ? [] : [{ sentence, advice: `Replace "${word}" with the field's word: ${standard}.` }];
    }),
  );
}

function splitSentences(text) {
  return text
    .replace(/`[^`]*`/g, "code")
    .replace(/\{@link ([^}]*)\}/g, "link")
    .replace(/\[([^\]]*)\]\([^)]*\)/g, "$1")
    .replace(/\bcode(?:(?:,| and| or|, and|, or) code)+\b/g, "code")
    .split(/(?<=[.!?:;])\s+(?=\S)/)
    .map((sentence) => sentence.trim())
    .filter(Boolean);
}

/**
 * @param {string} text  One paragraph, without markup.
 * @returns {{ sentence: string, advice: string }[]}
 */
export function offencesIn(text) {
  return splitSentences(text).flatMap((sentence) => [
    ...PATTERNS.filter(({ pattern }) => pattern.test(sentence)).map(({ advice }) => ({ sentence, advice })),
    ...(sentence.split(/\s+/).length > WORDS_MAX
      ? [{ sentence, advice: `Make it several sentences: ${String(WORDS_MAX)} words at most.` }]
      : []),
  ]);
}

/** Wordings that hide the subject or the expected value of an error message. */
const MESSAGE_PATTERNS = [
  {
    pattern: /\b(?:This|That|These|It|x) (?:is|are) no (?!longer\b|more\b)/,
    advice: 'Write: Invalid X "got"; expected Y, such as Z.',
  },
  {
    pattern: /\bThere is no (?!need\b|node\b)|\b(?:is|are|be) called\b/,
    advice: 'Write: Unknown X "name", or: X not found.',
  },
  { pattern: /\bis not right\b|\bis wrong\b/, advice: "Name the error: invalid, missing, unknown, too large." },
  {
    pattern: /\b(?:unit|range|rate|moment|time|duration|size), as (?=["'{[<\d])/,
    advice: 'Introduce examples by "such as".',
  },
  { pattern: /\b(?:who has|what it|of one's own|to be had|for want of)\b/i, advice: "Name the thing that is meant." },
];

/**
 * Offences in an error message, an expected value, a next step or the help of an option.
 *
 * @param {string} text  With `x` in the place of each value.
 * @returns {{ sentence: string, advice: string }[]}
 */
export function offencesInMessage(text) {
  return [
    ...offencesIn(text),
    ...MESSAGE_PATTERNS.filter(({ pattern }) => pattern.test(text)).map(({ advice }) => ({ sentence: text, advice })),
  ];
}

/** Paragraphs of a comment, without its stars, tags and examples. */
export function paragraphsOf(comment) {
  const lines = comment
    .split("\n")
    .map((line) => line.replace(/^\s*\*? ?/, ""))
    .filter((line) => !line.startsWith("|"));
  const text = lines.join("\n").replace(/^@example[\s\S]*?(?=^@|$(?![\s\S]))/gm, "");
  return text
    .split(/\n\s*\n|^(?=@)/m)
    .map((part) =>
      part
        .replace(/^@(?:param|returns|throws|remarks|see)\b(?: \w+(?= {2}))?/, "")
        .replace(/\s+/g, " ")
        .trim(),
    )
    .filter(Boolean);
}

/** Paragraphs, headings, items of lists and cells of tables of a page in Markdown, without its blocks of code. */
export function paragraphsOfPage(page) {
  return page
    .replace(/^```[\s\S]*?^```$/gm, "")
    .replace(/^\|.*$/gm, (row) => row.split("|").join("\n\n"))
    .replace(/^#+ (.*)$/gm, "$1\n")
    .replace(/^\s*(?:[-*]|\d+\.) /gm, "\n\n")
    .split(/\n\s*\n/)
    .map((part) => part.replace(/\s+/g, " ").replace(/\*\*/g, "").trim())
    .filter(Boolean);
}

/** Creates an ESLint rule that applies `find` to each paragraph of each comment. */
const createRule = (find) => ({
  meta: { type: "suggestion", schema: [], messages: { offence: '{{advice}} In: "{{sentence}}"' } },
  create: (context) => ({
    Program() {
      for (const comment of context.sourceCode.getAllComments())
        for (const paragraph of paragraphsOf(comment.value))
          for (const { sentence, advice } of find(paragraph))
            context.report({
              loc: comment.loc,
              messageId: "offence",
              data: { advice, sentence: sentence.slice(0, 100) },
            });
    },
  }),
});

export const plainEnglish = createRule(offencesIn);
export const fieldWords = createRule(privateWordsIn);
