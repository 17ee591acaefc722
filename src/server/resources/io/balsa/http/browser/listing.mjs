// One page of keys, locks or sessions: which page it is, when to read it again, and why it is missing or stale. Needs
// no browser.

import { isDenied, withQuery } from './nodes.mjs';
import { timeOfDay } from './text.mjs';

const ROWS = 50;
const AGAIN_MS = 3000;

/** Longer than a node looks for a leader, so that the page learns the reason. */
export const READ_MS = 8000;

export class Listing {
  /**
   * @param subject what is listed: its `name`, the `path` and `parameters` of its route, the `role` that may read it,
   *     and whether the page `polls` it
   * @param told is called when an answer has arrived
   */
  constructor(subject, nodes, told) {
    Object.assign(this, { subject, nodes, told, request: null, scopes: [''] });
    this.open('');
  }

  /** Goes to the first page of a prefix. */
  open(prefix) {
    Object.assign(this, { prefix, cursors: [] });
    this.forget();
  }

  /** Goes to the first page if these are other scopes than before. */
  cover(scopes) {
    if (String(scopes) !== String(this.scopes)) {
      this.scopes = scopes;
      this.open(this.prefix);
    }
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

  ask(scope, next, signal) {
    const { path, parameters, isWhole } = this.subject;
    const query = isWhole ? {} : { ...parameters, prefix: this.prefix, limit: ROWS, next };
    return this.nodes.ask(withQuery(scope ? `/${scope}${path}` : path, query), { signal, timeout: READ_MS });
  }

  /** Fills a page from the scopes in turn. It passes over one whose state machine cannot have such items. */
  async askInTurn(signal) {
    const { subject: { field }, scopes } = this;
    let page = { [field]: [], next: this.cursors.at(-1) ?? { at: 0 } };
    while (page.next && page[field].length < ROWS) {
      const { at, token } = page.next;
      const part = await this.ask(scopes[at], token, signal).catch((failure) =>
        (failure.code === 'other-machine' && scopes.length > 1 ? { [field]: [] } : Promise.reject(failure)));
      const items = [...page[field], ...part[field].map((item) => ({ ...item, scope: scopes[at] }))];
      const next = part.next ? { at, token: part.next } : at + 1 < scopes.length && { at: at + 1 };
      page = { ...page, ...part, [field]: items, next };
    }
    return page;
  }

  async read(signal) {
    try {
      const page = await (this.scopes[0] ? this.askInTurn(signal) : this.ask('', this.cursors.at(-1), signal));
      return { page, readAt: Date.now(), failure: null };
    } catch (failure) {
      return isDenied(failure) ? { failure, page: null } : { failure };
    }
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
