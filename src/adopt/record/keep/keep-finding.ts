// Makes the finding of a recording a regression case that can be committed.
//
// Such a finding loads its rows and variables from `.faultline`, which git ignores. Say that it has 300 rows and 25 variables, and
// loses an update of one account. Rows and variables are taken away as long as the run fails in the same way, which leaves that
// account, DATABASE_URL and JWT_SECRET. Their secrets are then replaced, again as long as it fails in the same way.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { FinishedRun } from "../../../lab/run/run-once.ts";
import type { LoadedScenario, ScenarioInput } from "../../../lab/scenario/model.ts";
import { ScenarioError } from "../../../lab/scenario/problems.ts";
import { checkScenario } from "../../../lab/scenario/validate.ts";
import type { Finding } from "../../../search/shrink/finding.ts";
import { createRerun } from "../../../runner/failures/trial.ts";
import { plural } from "../../../text/words.ts";
import { listSome } from "../causes.ts";
import { createPrivateFolder, HOME, isRecordedFile, needsRecording } from "../recording-folder.ts";
import { isDistinct } from "../secrets.ts";
import { CaseFiles, type CaseContent, type Row } from "./case-files.ts";
import { findSecrets, isSigned, replaceSecrets, type Secret } from "./case-secrets.ts";
import { createPublicTest, listIgnored } from "./project-files.ts";
import { quoteFingerprint } from "../../../examine/failure/failure.ts";

export interface KeepOptions {
  /** The scenario that was shrunk. */
  readonly origin: LoadedScenario;
  /** The folder for the rows and variables. */
  readonly folder: string;
  /** Limit on the runs that take rows away. */
  readonly runs: number;
  readonly signal: AbortSignal;
  readonly onSmaller: (text: string) => void;
}

export interface KeptCase {
  readonly input: ScenarioInput;
  /** The text of each file that it needs, by its path. */
  readonly files: ReadonlyMap<string, string>;
  /** Sentences about what it holds, and what was replaced. */
  readonly notes: readonly string[];
}

/** @returns `undefined` after an interruption. @throws {ScenarioError} if the case needs a real secret or a local file. */
export async function keepFinding(finding: Finding, options: KeepOptions): Promise<KeptCase | undefined> {
  const files = await CaseFiles.read(finding.input);
  const trials = new CaseTrials(finding, files, options);
  const whole = await trials.chooseStart();
  if (options.signal.aborted) return undefined;
  if (whole === undefined)
    throw refuse(
      "The finding does not repeat without the files that git ignores, so nothing was written.",
      "a service that takes its settings from variables, or from committed files",
    );
  const { content: small, isMinimal } = await trials.reduce(whole);
  const { content, replaced, staying } = await trials.protect(small, whole);
  if (trials.isInterrupted) return undefined;
  const settings = staying.filter(({ isSetting, value }) => isSetting && !trials.isPublic(value));
  if (settings.length > 0)
    throw refuse(
      `The finding repeats only with the real value of ${listPlaces(settings)}, so nothing was written.`,
      "a value for the tests that may be public: put it into their code or a committed .env.test, and record again",
    );
  const kept = files.format(content, options);
  const code = Object.keys(finding.run.result.files ?? {}).filter((path) => !isRecordedFile(path));
  const notes = [
    describeRows(content.rows, whole.rows.length),
    `It has ${content.variables.length} of ${plural(whole.variables.length, "variable")}${formatList(content.variables.map(({ name }) => name))}.`,
    ...(isMinimal ? [] : ["It may have rows that it does not need. A larger --runs takes more of them away."]),
    replaced.length === 0 ? "No secret was replaced." : `These secrets are replaced: ${listPlaces(replaced)}.`,
    ...(staying.length === 0
      ? []
      : [`These values of the tests look like secrets, but stay because it needs them: ${listPlaces(staying)}.`]),
    ...listSome(
      "It needs these files that git ignores, so a clone must build or add them",
      listIgnored([...kept.files.keys(), ...code]),
    ),
    `Read ${options.folder} before you commit it. If your fix changes the schema, make that change there too.`,
  ];
  return { ...kept, notes };
}

function refuse(message: string, expected: string): ScenarioError {
  return new ScenarioError({ code: "SHRINK", file: "--keep", message, expected });
}

function listPlaces(secrets: readonly Secret[]): string {
  return [...new Set(secrets.map(({ place }) => place))].join(", ");
}

function formatList(names: readonly string[]): string {
  return names.length === 0 ? "" : `: ${names.join(", ")}`;
}

function describeRows(rows: readonly Row[], recorded: number): string {
  const counts = groupByTable(rows).map((own) => `${own.length} of ${own[0]?.table ?? ""}`);
  return `The case has ${rows.length} of ${plural(recorded, "recorded row")}${formatList(counts)}.`;
}

function groupByTable(rows: readonly Row[]): Row[][] {
  const tables = new Map<string, Row[]>();
  for (const row of rows) {
    const own = tables.get(`${row.node} ${row.table}`) ?? [];
    own.push(row);
    tables.set(`${row.node} ${row.table}`, own);
  }
  return [...tables.values()];
}

/** Runs changed forms of a case, from files in a folder that git ignores. */
class CaseTrials {
  readonly isPublic = createPublicTest();
  readonly #files: CaseFiles;
  readonly #options: KeepOptions;
  readonly #seed: string;
  readonly #failure: string;
  #checksReferences = false;

  constructor({ input, run }: Finding, files: CaseFiles, options: KeepOptions) {
    this.#files = files;
    this.#options = options;
    this.#seed = input.found.seed;
    this.#failure = describeFailure(run);
  }

  get isInterrupted(): boolean {
    return this.#options.signal.aborted;
  }

  /** The whole content, in a form that fails without the local env files and, if possible, in any folder. */
  async chooseStart(): Promise<CaseContent | undefined> {
    const { recorded } = this.#files;
    if (needsRecording(this.#files.format(recorded, this.#options).input)) return undefined;
    const lists = [recorded.variables, [...recorded.variables, ...this.#files.listLocalVariables()]];
    const movable = lists.map((list) =>
      list.map((one) => ({ ...one, value: one.value.replaceAll(process.cwd(), ".") })),
    );
    // A fix may lock the row that another one refers to. So that stays, unless the recording itself lacks such rows.
    for (const checksReferences of [true, false])
      for (const variables of [...movable, ...lists]) {
        this.#checksReferences = checksReferences;
        if (await this.#fails({ ...recorded, variables })) return { ...recorded, variables };
      }
    return undefined;
  }

  async reduce(whole: CaseContent): Promise<{ readonly content: CaseContent; readonly isMinimal: boolean }> {
    let content = whole;
    let runsLeft = this.#options.runs;
    const accept = async (change: Partial<CaseContent>): Promise<boolean> => {
      if (!(await this.#fails({ ...content, ...change }))) return false;
      content = { ...content, ...change };
      this.#options.onSmaller(`${plural(content.rows.length, "row")}, ${plural(content.variables.length, "variable")}`);
      return true;
    };
    const acceptRows = async (rows: readonly Row[]): Promise<boolean> => --runsLeft >= 0 && accept({ rows });
    const isOver = (): boolean => runsLeft < 0 || this.isInterrupted;
    await removeNeedless([groupByTable(content.rows)], (tables) => acceptRows(tables.flat()), isOver);
    await removeNeedless(groupByTable(content.rows), acceptRows, isOver);
    await removeNeedless([content.variables], (variables) => accept({ variables }));
    return { content, isMinimal: runsLeft >= 0 };
  }

  /** Replaces as many secrets as the failure allows. Test data that stands in the project's code is no secret. */
  async protect(
    content: CaseContent,
    whole: CaseContent,
  ): Promise<{ content: CaseContent; replaced: Secret[]; staying: Secret[] }> {
    const settings = findSecrets({ ...whole, rows: [] }).filter(({ isSetting }) => isSetting);
    const found = findSecrets(content, settings);
    const keys = found.filter(({ isSetting }) => isSetting);
    const secrets = found.filter(
      ({ value, isSetting }) => !isSigned(value, keys) && (isSetting || !this.isPublic(value)),
    );
    const listOthers = (some: readonly Secret[]): Secret[] => secrets.filter((secret) => !some.includes(secret));
    const needed = await removeNeedless([secrets], (some) => this.#fails(replaceSecrets(content, listOthers(some))));
    const replaced = listOthers(needed);
    const changed = replaceSecrets(content, replaced);
    // The schema is not changed, and a default or a function in it may have a secret too.
    const texts = [...this.#files.format(changed, this.#options).files.values()];
    const left = settings.filter(({ value }) => isDistinct(value) && texts.some((text) => text.includes(value)));
    return { content: changed, replaced, staying: [...needed, ...left] };
  }

  async #fails(content: CaseContent): Promise<boolean> {
    const { origin, signal } = this.#options;
    if (signal.aborted) return false;
    createPrivateFolder(HOME);
    const folder = mkdtempSync(join(HOME, "trial-"));
    try {
      const { input, files } = this.#files.format(content, { folder, checksReferences: this.#checksReferences });
      for (const [path, text] of files) writeFileSync(path, text);
      const { loaded } = checkScenario(input, origin.scenario.catalog);
      return loaded !== undefined && describeFailure(await createRerun(this.#seed, signal)(loaded)) === this.#failure;
    } catch (error) {
      // A store refuses rows that lack those which they refer to.
      if (error instanceof ScenarioError) return false;
      throw error;
    } finally {
      rmSync(folder, { recursive: true });
    }
  }
}

/** All races have one fingerprint, so two are the same only if they damage the same places and get the same answers. */
function describeFailure({ result, trace }: Required<FinishedRun>): string {
  const broken = result.verdicts.flatMap(({ checker, verdict, violation }) => {
    const { places, rows } = violation?.comparison ?? {};
    return violation === undefined && verdict !== "inconclusive" ? [] : { checker, places, answers: rows?.[0]?.values };
  });
  return JSON.stringify([quoteFingerprint(result, trace), broken]);
}

/**
 * Takes away each group that is not needed, halves the others, and repeats that until no single item can go. For k needed items
 * among n, this asks about 2k log(n/k) times, where ddmin may ask k² times and more.
 */
async function removeNeedless<Item>(
  groups: readonly (readonly Item[])[],
  isEnough: (items: readonly Item[]) => Promise<boolean>,
  isOver: () => boolean = () => false,
): Promise<readonly Item[]> {
  let kept = groups.filter(({ length }) => length > 0);
  /** The groups that were needed, since the last one went. */
  const needed = new Set<readonly Item[]>();
  while (kept.some((group) => !needed.has(group))) {
    const hasLarger = kept.some(({ length }) => length > 1);
    for (const group of kept.filter((one) => !needed.has(one) && (one.length > 1 || !hasLarger))) {
      if (isOver()) return kept.flat();
      const others = kept.filter((other) => other !== group);
      if (await isEnough(others.flat())) {
        kept = others;
        needed.clear();
      } else needed.add(group);
    }
    kept = kept.flatMap((group) => {
      const half = group.length >> 1;
      return half === 0 ? [group] : [group.slice(0, half), group.slice(half)];
    });
  }
  return kept.flat();
}
