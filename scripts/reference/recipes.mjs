// The tables of the recipes for a cluster, in the order of their first turns.
import { table } from "./schema-tables.mjs";

export async function formatRecipes() {
  const { CLUSTER_RECIPES } = await import("../../dist/plans/recipes/episodes.js");
  const { OPERATION_RECIPES } = await import("../../dist/plans/recipes/operations.js");
  const format = (recipes) =>
    table(
      ["recipe", "notes"],
      recipes.map(({ name, about, isForSearch }) => [
        name,
        isForSearch ? `${about} Only \`explore\` tries it.` : about,
      ]),
    );
  return {
    recipes: format(CLUSTER_RECIPES.filter((recipe) => !OPERATION_RECIPES.includes(recipe))),
    operations: format(OPERATION_RECIPES),
  };
}
