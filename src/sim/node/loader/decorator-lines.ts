// Babel moves the decorators of all members before their class. Printed on their own lines, they would push the code of the
// earlier methods down to the last decorator. So they lose their positions, and stand on the first line of the class.

interface SyntaxNode {
  readonly type?: string;
  readonly name?: string;
  readonly loc?: Readonly<Record<"start" | "end", { readonly index: number }>> | null;
  readonly value?: { raw: string };
}

interface File {
  readonly path: { traverse(visitor: object): void };
}

/** The variables in which Babel keeps decorators. */
const MOVED = /^_dec\d*$/;
const NO_POSITION = {
  loc: null,
  start: null,
  end: null,
  leadingComments: null,
  innerComments: null,
  trailingComments: null,
};

/** Babel plugin that keeps the methods of a class with decorators on their lines. */
export function keepMethodLines(): object {
  const bodies: NonNullable<SyntaxNode["loc"]>[] = [];
  const dropPositions = (value: unknown): void => {
    if (Array.isArray(value)) return value.forEach(dropPositions);
    const node = value as SyntaxNode | null | undefined;
    if (node?.type === undefined) return;
    const index = node.loc?.start.index ?? -1;
    if (bodies.some(({ start, end }) => start.index < index && index < end.index)) {
      Object.assign(node, NO_POSITION);
      if (node.type === "TemplateElement" && node.value !== undefined)
        node.value.raw = escapeLineBreaks(node.value.raw);
    }
    Object.values(node).forEach(dropPositions);
  };
  return {
    name: "faultline-method-lines",
    pre({ path }: File): void {
      path.traverse({
        ClassBody({ node: { loc } }: { readonly node: SyntaxNode }): void {
          if (loc) bodies.push(loc);
        },
      });
    },
    post({ path }: File): void {
      if (bodies.length === 0) return;
      path.traverse({
        AssignmentExpression({ node: { left, right } }: { readonly node: Record<"left" | "right", SyntaxNode> }): void {
          if (!left.loc && MOVED.test(left.name ?? "")) dropPositions(right);
        },
      });
    },
  };
}

/** A line break after a backslash is no part of the text, and stays. */
function escapeLineBreaks(raw: string): string {
  return raw.replace(/\\[^]|\n/g, (found) => (found === "\n" ? "\\n" : found));
}
