// Colours of tenants. The eight heaviest users of workers get a colour; all others are grey.

const COLOURS = 8;
const given = new Map();

/**
 * Gives colours to the tenants that a page shows, the most important first. A tenant keeps its colour while it is shown,
 * and usually has the same one on all screens.
 */
export function assign(tenants) {
  for (const tenant of given.keys()) if (!tenants.includes(tenant)) given.delete(tenant);
  for (const tenant of tenants) {
    if (given.size === COLOURS) return;
    if (!given.has(tenant)) given.set(tenant, free(tenant));
  }
}

function free(tenant) {
  const taken = new Set(given.values());
  let colour = [...tenant].reduce((hash, char) => (hash * 31 + char.codePointAt(0)) % 9_973, 7) % COLOURS;
  while (taken.has(colour)) colour = (colour + 1) % COLOURS;
  return colour;
}

/** Returns the class of a tenant's colour. */
export const colour = tenant => (given.has(tenant) ? `colour colour-${given.get(tenant)}` : 'colour');
