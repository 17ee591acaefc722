// The list of the readers of events, and how far each is behind.

import { duration } from './text.mjs';
import { number } from './words.mjs';

/** The lag ends at the newest event, so the oldest event may have waited much longer. */
const age = (lagMs) => (lagMs < 1000 ? 'unknown' : `at least ${duration(lagMs)}`);

export const READERS = {
  name: 'readers', path: '/api/v1/readers', role: 'read', polls: true, hasPrefix: false, field: 'readers',
  id: ({ name }) => name, coversSets: true, isWhole: true, ofKeyValues: false,
  note: () => 'The readers of the state machines in raft.machines are not listed here.',
  columns: [
    { title: 'reader', of: ({ name }) => name },
    { title: 'events behind', of: ({ behind }) => number(behind) },
    { title: 'age of the oldest', of: ({ behind, lagMs }) => (behind ? age(lagMs) : '–') },
  ],
};
