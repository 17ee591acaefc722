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

  /**
   * @param location of the page, with the protocol and the host of the node that has served it
   */
  constructor({ protocol, host }) {
    Object.assign(this, { protocol, home: host, asking: host });
  }

  locate(address, path) {
    return `${this.protocol}//${address}${path}`;
  }

  /** Sends one request. The browser shows its client certificate only to the node that has served the page. */
  send(address, path, signal) {
    // A header cannot carry other characters. The node then refuses the token, which is more helpful than no answer.
    const headers = this.token ? { Authorization: `Bearer ${this.token.replace(/[^ -~]/g, '?')}` } : {};
    return fetch(this.locate(address, path), { signal, headers, credentials: 'same-origin', cache: 'no-store' });
  }

  /** Returns the body of an answer. If the node reports a problem, the failure has its `status` and `code`. */
  async text(address, path, { timeout = TIMEOUT_MS, signal } = {}) {
    const limit = AbortSignal.timeout(timeout);
    const answer = await this.send(address, path, signal ? AbortSignal.any([signal, limit]) : limit);
    if (!answer.ok) {
      const { status } = answer;
      const { code, detail } = await answer.json().catch(() => ({}));
      throw Object.assign(new Error(`${address} answers ${status}${detail ? `: ${detail}` : ''}`), { status, code });
    }
    return answer.text();
  }

  /** Asks one node after the other until one answers. Fails with the first problem that a node has reported. */
  async ask(path, options) {
    let problem = null;
    for (const address of this.candidates()) {
      try {
        const answer = JSON.parse(await this.text(address, path, options));
        this.asking = address;
        return answer;
      } catch (failure) {
        if (FINAL.includes(failure.code) || options?.signal?.aborted) {
          throw failure;
        }
        problem ??= failure.status ? failure : null;
      }
    }
    throw problem ?? new Error('No node answers');
  }

  candidates() {
    const all = [...new Set([this.home, ...this.addresses.values()])];
    const first = Math.max(0, all.indexOf(this.asking));
    return all.slice(first).concat(all.slice(0, first));
  }

  /** Asks another node first next time. */
  turn() {
    const others = this.candidates();
    this.asking = others[1 % others.length];
  }
}
