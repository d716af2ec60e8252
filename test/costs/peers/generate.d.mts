export type Form = Readonly<Record<string, string | number | undefined>>;

export const MISTAKES: Readonly<Record<string, Form>>;
export function writeScenario(form: Form): { readonly name: string } & Readonly<Record<string, unknown>>;
export function draw(set: string, index: number): Form;
