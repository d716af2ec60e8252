// An ESLint rule against code that is packed to save lines.

const PACKED = [
  {
    selector: "ObjectExpression > SpreadElement > ObjectExpression",
    message: "Write the properties in the object itself, in place of ...{ a, b }.",
  },
  {
    selector: "ArrayExpression > SpreadElement > ArrayExpression",
    message: "Write the items in the list itself, in place of ...[a, b].",
  },
  {
    selector: "VariableDeclarator[id.type='ArrayPattern'] > ArrayExpression:not(:has(> SpreadElement))",
    message: "Declare each variable on its own line, in place of const [a, b] = [x, y].",
  },
];

export const plainCode = {
  meta: { type: "suggestion", schema: [] },
  create: (context) =>
    Object.fromEntries(PACKED.map(({ selector, message }) => [selector, (node) => context.report({ node, message })])),
};
