// Which groups a list covers in a cluster with shards. A scope is the beginning of a path, such as sets/accounts or
// groups/accounts-2. Needs no browser.

export const isScope = (text) => /^(sets|groups)\/\w[\w.-]*$/.test(text ?? '');

export const nameOf = (scope) => scope.split('/')[1];

/** Returns the scopes that together have all items of a subject. */
function whole(subject, { group, sets }) {
  return [`groups/${group}`, ...(subject.coversSets ? sets.map(({ name }) => `sets/${name}`) : [])];
}

/** Returns the scopes that a user may choose, each with its label; none without shards. */
export function choices(subject, status) {
  if (!status?.sets || subject.coversCluster) {
    return [];
  }
  const shards = status.sets.flatMap(({ name, count }) =>
    Array.from({ length: count }, (_, i) => `groups/${name}-${i}`));
  return [
    ['', subject.coversSets ? 'all groups' : status.group],
    ...[...(subject.coversSets ? whole(subject, status) : []), ...shards].map((scope) => [scope, nameOf(scope)]),
  ];
}

/** Returns the scopes to read in turn. The empty one stands for a cluster without shards. */
export function covered(subject, chosen, status) {
  return chosen || choices(subject, status).length === 0 ? [chosen] : whole(subject, status);
}
