// The summary of a running cluster: what its newest picture shows, and how far the page can vouch for that. Needs no
// browser.

import { duration } from './text.mjs';
import { list, mood, sentence } from './words.mjs';

/**
 * Returns the words and the mood of the summary, and whether the picture is stale. Only a current picture with a
 * current diagnosis is good, because only a diagnosis has the warnings of the shards.
 *
 * @param contact from `Live.contact`
 * @param shown from `Diagnosis.shown`
 */
export function headline(picture, { refused, hasToken, silentMs, isCurrent }, shown) {
  if (refused) {
    const words = hasToken
      ? 'The cluster does not know this token. Enter another one, or none.'
      : 'To see this cluster you need the role read. Enter a token, or use a certificate.';
    return { words, mood: 'bad', stale: true };
  }
  const before = picture.status ? ` Before that: ${sentence(picture)}` : '';
  if (silentMs > 0) {
    return { words: `No node has reported for ${duration(silentMs)}.${before}`, mood: 'bad', stale: true };
  }
  if (!isCurrent) {
    return { words: `Waiting for an answer.${before}`, mood: 'unknown', stale: Boolean(picture.status) };
  }
  const seen = { words: sentence(picture), mood: mood(picture), stale: false };
  if (seen.mood !== 'good') {
    return seen;
  }
  if (!shown.isCurrent) {
    return { ...seen, mood: 'unknown' };
  }
  const kinds = [...new Set(shown.findings.map(({ kind }) => kind))];
  return kinds.length ? { ...seen, words: `${seen.words} Found: ${list(kinds)}.`, mood: 'uneasy' } : seen;
}
