// The switches and probes of the build that has all bugs of list.mjs.

/** `active` names the bug that is on. `fired` collects the bugs that would have acted, or did. */
export const switches = { active: "", fired: new Set() };

export function probe(id, differs) {
  if (!differs) return false;
  switches.fired.add(id);
  return switches.active === id;
}
