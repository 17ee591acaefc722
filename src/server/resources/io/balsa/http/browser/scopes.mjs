// Which groups a list covers in a cluster with shards. A scope is the beginning of a path, such as sets/accounts or
// groups/accounts-2. Needs no browser.

export const isScope = (text) => /^(sets|groups)\/\w[\w.-]*$/.test(text ?? '');

export const nameOf = (scope) => scope.split('/')[1];

/** The column that says where an item is. */
export const PLACE = { title: 'in', of: ({ scope }) => nameOf(scope) };

export const within = (scope, path) => (scope ? `/${scope}${path}` : path);

export const setOf = (group) => group.replace(/-\d+$/, '');

const shardsOf = ({ name, count }) => Array.from({ length: count }, (_, i) => `groups/${name}-${i}`);

/** Returns false if the state machine of a set, or of the main group, is known to have no such items. */
export function offers(subject, name, status) {
  return subject.ofKeyValues === undefined || !status?.keyValues
    || status.keyValues.includes(name) === subject.ofKeyValues;
}

/** Returns the scopes that a user may choose, each with its label; none without shards. */
export function choices(subject, status) {
  if (!status?.sets || subject.coversCluster) {
    return [];
  }
  const sets = status.sets.filter(({ name }) => offers(subject, name, status));
  const scopes = [
    ...(offers(subject, status.group, status) ? [`groups/${status.group}`] : []),
    ...sets.map(({ name }) => `sets/${name}`), ...sets.flatMap(shardsOf),
  ];
  return [['', 'all groups'], ...scopes.map((scope) => [scope, nameOf(scope)])];
}

/** Returns the scopes to read in turn. The empty one stands for a cluster without shards. */
export function covered(subject, chosen, status) {
  if (!status?.sets || subject.coversCluster) {
    return [chosen];
  }
  const ofSet = (set) => (subject.coversSets ? [`sets/${set.name}`] : shardsOf(set));
  const set = status.sets.find(({ name }) => chosen === `sets/${name}`);
  return set ? ofSet(set) : chosen ? [chosen] : [`groups/${status.group}`, ...status.sets.flatMap(ofSet)];
}
