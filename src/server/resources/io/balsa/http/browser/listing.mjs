// One page of keys, locks or sessions: which page it is, when to read it again, and why it is missing or stale. Needs
// no browser.

import { isDenied, withQuery } from './nodes.mjs';
import { nameOf, within } from './scopes.mjs';
import { timeOfDay } from './text.mjs';
import { number } from './words.mjs';

export const ROWS = 50;
const SEARCHED_ROWS = 500;
const AGAIN_MS = 3000;
const OLD_MS = 15000;

/** Longer than a node looks for a leader, so that the page learns the reason. */
export const READ_MS = 8000;

/**
 * Returns why a list cannot be read; empty if it can, or if only a request would tell.
 *
 * @param contact from `Live.contact`
 */
export function obstacleTo({ subject, scopes }, picture, { refused, silentMs }) {
  if (refused) {
    return picture.status ? '' : `That needs the role ${subject.role}`;
  }
  if (silentMs > 0) {
    return 'No node answers';
  }
  const needsMain = picture.status && scopes.some((scope) => ['', `groups/${picture.status.group}`].includes(scope));
  return needsMain && !subject.needsNoLeader && !picture.leader()
    ? 'That needs a leader, and no node leads. The overview says what to do' : '';
}

export class Listing {
  /**
   * @param subject what is listed: its `name`, the `path` and `parameters` of its route, the `role` that may read it,
   *     and whether the page `polls` it. Instead of naming a route, it may `read` a page itself
   * @param told is called when an answer has arrived
   */
  constructor(subject, nodes, told) {
    Object.assign(this, { subject, nodes, told, request: null, scopes: [''] });
    this.open('');
  }

  /**
   * Goes to a page of a prefix, or of a search.
   *
   * @param wanted the number of the page, which is reached through the pages before it
   * @param lock lists only the holders of this lock
   */
  open(prefix, wanted = 1, lock = '') {
    Object.assign(this, { prefix, wanted, lock, cursors: [] });
    this.forget();
  }

  /** Begins again if these are other scopes than before. */
  cover(scopes) {
    if (String(scopes) !== String(this.scopes)) {
      this.scopes = scopes;
      this.open(this.prefix, this.wanted, this.lock);
    }
  }

  /** Returns the number of the page that is shown, or is being read. */
  number() {
    return Math.max(this.wanted, this.cursors.length + 1);
  }

  forward() {
    if (this.page?.next) {
      this.cursors.push(this.page.next);
      this.forget();
    }
  }

  back() {
    if (this.cursors.pop()) {
      this.forget();
    }
  }

  /** Drops the page and the request under way, so that neither can appear under another prefix or token. */
  forget() {
    this.request?.abort();
    Object.assign(this, { request: null, page: null, readAt: null, failure: null, due: 0 });
  }

  /** Reads the page if it is time to. Only one request is under way. */
  async keepUp(now) {
    if (this.request || now < this.due) {
      return;
    }
    const request = new AbortController();
    this.request = request;
    const outcome = await this.read(request.signal);
    if (this.request === request) {
      const again = outcome.failure ? !isDenied(outcome.failure) : this.subject.polls;
      Object.assign(this, outcome, { request: null, due: again ? Date.now() + AGAIN_MS : Infinity });
      this.told();
    }
  }

  /** Returns true if the page itself has to search the items, because their route cannot. */
  searches() {
    return Boolean(this.subject.matches && this.prefix);
  }

  /** A state machine that cannot have such items has an empty page, which `lacks` them. */
  async ask(scope, next, signal) {
    const { path, parameters, isWhole, hasPrefix, field, read } = this.subject;
    const get = (target, json) => this.nodes.ask(target, { signal, timeout: READ_MS, json });
    const limit = this.searches() ? SEARCHED_ROWS : ROWS;
    const query = isWhole ? {} : { ...parameters, prefix: hasPrefix && this.prefix, lock: this.lock, limit, next };
    return (read ? read(get, next, this.prefix) : get(withQuery(within(scope, path), query))).catch((failure) =>
      (failure.code === 'other-machine' ? { [field]: [], lacks: true } : Promise.reject(failure)));
  }

  /** Fills a page from the scopes in turn. It counts the items that a search has left out but has not seen whole. */
  async askInTurn(cursor, signal) {
    const { subject: { field, matches, isCut }, scopes, prefix } = this;
    let page = { [field]: [], next: cursor ?? { at: 0 }, lacks: true, unsearched: 0 };
    while (page.next && page[field].length < ROWS) {
      const { at, token } = page.next;
      const part = await this.ask(scopes[at], token, signal);
      const left = new Set(this.searches() ? part[field].filter((item) => !matches(item, prefix)) : []);
      const found = part[field].filter((item) => !left.has(item)).map((item) => ({ ...item, scope: scopes[at] }));
      page = {
        ...page, ...part, [field]: [...page[field], ...found], lacks: page.lacks && part.lacks,
        next: part.next ? { at, token: part.next } : at + 1 < scopes.length && { at: at + 1 },
        unsearched: page.unsearched + [...left].filter((item) => isCut(item)).length,
      };
    }
    return page;
  }

  async read(signal) {
    const cursors = [...this.cursors];
    const ask = () => (this.scopes[0] || this.searches()
      ? this.askInTurn(cursors.at(-1), signal) : this.ask('', cursors.at(-1), signal));
    try {
      let page = await ask();
      while (page.next && cursors.length + 1 < this.wanted) {
        cursors.push(page.next);
        page = await ask();
      }
      return { page, cursors, wanted: 1, readAt: Date.now(), failure: null };
    } catch (failure) {
      return isDenied(failure) ? { failure, page: null } : { failure };
    }
  }

  /** Returns true if there is a page, and it is old or could not be read again. */
  isStale(isOutOfReach, now) {
    return Boolean(this.page && (isOutOfReach || this.failure || now - this.readAt > OLD_MS));
  }

  /** Returns what the page has, in words. */
  found() {
    const { subject: { name, field, one = name.slice(0, -1), sought }, page, cursors, prefix, scopes } = this;
    const count = page[field].length;
    if (count > 0) {
      return `Page ${number(cursors.length + 1)}: ${count} ${count === 1 ? one : name}${
        page.next ? ', and more follow' : ''}.`;
    }
    const where = scopes.length === 1 && scopes[0] ? ` in ${nameOf(scopes[0])}` : '';
    if (page.lacks) {
      return `There are no ${name}${where}: the state machine is of a kind that has none.`;
    }
    const which = this.searches() ? ' with this text' : prefix ? ` with this ${sought?.toLowerCase() ?? 'prefix'}` : '';
    return `There are no ${cursors.length ? 'more ' : ''}${name}${which}${where}.`;
  }

  /**
   * Returns why the page is missing or stale; empty if it is neither.
   *
   * @param obstacle why the cluster cannot be read now; empty if it can
   */
  trouble(obstacle) {
    const { name, role } = this.subject;
    if (isDenied(this.failure)) {
      return `To see the ${name} you need the role ${role}. Enter such a token above, or use such a certificate.`;
    }
    const why = obstacle || this.failure?.message;
    const stale = this.page ? ` This list is stale: it was read at ${timeOfDay(this.readAt)}.` : '';
    return why ? `The ${name} cannot be read. ${why}.${stale}` : '';
  }
}
