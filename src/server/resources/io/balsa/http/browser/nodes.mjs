// Sends the requests of the page: to the node that answered last, then to the others. Needs no browser.

const TIMEOUT_MS = 1800;

/** The problems for which every node would give the same answer. */
const FINAL = ['bad-request', 'forbidden', 'other-machine', 'unsupported'];

/** Returns true if a request has failed for want of a role. */
export const isDenied = (failure) => ['unauthenticated', 'forbidden'].includes(failure?.code);

/** Returns a path with those parameters that have a value. */
export function withQuery(path, parameters) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value)).toString();
  return query ? `${path}?${query.replaceAll('+', '%20')}` : path;
}

export class Nodes {
  /** HOST:PORT of the members by their ids, as far as they are known. */
  addresses = new Map();

  token = '';

  /** The addresses that have not answered a probe, nor anything since. They are asked last. */
  silent = new Set();

  /** The address of each request under way, by its controller. */
  attempts = new Map();

  /**
   * @param location of the page, with the protocol and the host of the node that has served it
   */
  constructor({ protocol, host }) {
    Object.assign(this, { protocol, home: host, asking: host });
  }

  locate(address, path) {
    return `${this.protocol}//${address}${path}`;
  }

  /**
   * Sends one request. The browser shows its client certificate only to the node that has served the page.
   *
   * @param json the body of a query
   */
  send(address, path, signal, json) {
    // A header cannot carry other characters. The node then refuses the token, which is more helpful than no answer.
    const headers = this.token ? { Authorization: `Bearer ${this.token.replace(/[^ -~]/g, '?')}` } : {};
    const post = json
      && { method: 'POST', body: JSON.stringify(json), headers: { ...headers, 'Content-Type': 'application/json' } };
    const options = { signal, headers, credentials: 'same-origin', cache: 'no-store', ...post };
    return fetch(this.locate(address, path), options);
  }

  /**
   * Returns the body of an answer. If the node reports a problem, the failure has its `status` and `code`.
   *
   * @param options `isProbe` marks a request that a working node answers at once
   */
  async text(address, path, { timeout = TIMEOUT_MS, signal, isProbe, json } = {}) {
    const limit = AbortSignal.timeout(timeout);
    const answer = await this.send(address, path, signal ? AbortSignal.any([signal, limit]) : limit, json)
      .catch((failure) => {
        if (isProbe) {
          this.silent.add(address);
        }
        throw failure;
      });
    this.silent.delete(address);
    if (!answer.ok) {
      const { status } = answer;
      const { code, detail } = await answer.json().catch(() => ({}));
      throw Object.assign(new Error(`${address} answers ${status}${detail ? `: ${detail}` : ''}`), { status, code });
    }
    return answer.text();
  }

  async ask(path, options) {
    return options?.json ? this.query(path, options) : (await this.answer(path, options)).body;
  }

  /** A query is a POST, which a node accepts only from its own page. */
  async query(path, options) {
    const silent = new Error(`${this.home} does not answer. Open this page on another node`);
    return JSON.parse(await this.text(this.home, path, options)
      .catch((failure) => Promise.reject(failure.status ? failure : silent)));
  }

  /**
   * Asks one node after the other, and returns the first answer with its address. Fails with the first problem that a
   * node has reported.
   */
  async answer(path, options = {}) {
    let problem = null;
    const tried = [];
    for (let [address] = this.candidates(); address; address = this.candidates().find((one) => !tried.includes(one))) {
      tried.push(address);
      try {
        const body = JSON.parse(await this.attempt(address, path, options));
        this.asking = tried.length > 1 ? address : this.asking;
        return { body, address };
      } catch (failure) {
        if (FINAL.includes(failure.code) || options.signal?.aborted) {
          throw failure;
        }
        problem ??= failure.status ? failure : null;
      }
    }
    throw problem ?? new Error('No node answers');
  }

  /** An answer ends the attempts at silent nodes, so that a request with a long timeout goes on to the next node. */
  async attempt(address, path, options) {
    const control = new AbortController();
    const signal = AbortSignal.any([control.signal, options.signal].filter(Boolean));
    this.attempts.set(control, address);
    const text = await this.text(address, path, { ...options, signal }).finally(() => this.attempts.delete(control));
    this.attempts.forEach((at, other) => this.silent.has(at) && other.abort());
    return text;
  }

  /** Returns all addresses, beginning with this one. */
  from(address) {
    const all = [...new Set([this.home, ...this.addresses.values()])];
    const first = Math.max(0, all.indexOf(address));
    return all.slice(first).concat(all.slice(0, first));
  }

  candidates() {
    return this.from(this.asking).sort((one, other) => this.silent.has(one) - this.silent.has(other));
  }

  /** Asks the node after this one first next time. */
  turnFrom(address) {
    this.asking = this.from(address)[1] ?? address;
  }
}
