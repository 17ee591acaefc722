// Chooses between the overview and the lists by the part of the address after #, such as #/keys?prefix=config/. The
// browser sends that part to no server, and it never has a token or the id of a session.

import { byId, el, redraw } from './dom.mjs';
import { ENTITIES, RECORDS, hasJournal } from './entities.mjs';
import { KEYS } from './keys.mjs';
import { LOCKS } from './locks.mjs';
import { withQuery } from './nodes.mjs';
import { PROJECTIONS, hasProjections } from './projections.mjs';
import { READERS } from './readers.mjs';
import { isScope } from './scopes.mjs';
import { SESSIONS } from './sessions.mjs';
import { SHARDS } from './shards.mjs';

const SUBJECTS = [KEYS, LOCKS, SESSIONS, ENTITIES, RECORDS, PROJECTIONS, READERS, SHARDS];
const TYPING_MS = 250;
const PROJECTIONS_MS = 5000;

/**
 * Returns the subject that an address lists, which the overview lacks, and the prefix. It adds the scope, the number of
 * the page and the lock if the address has them.
 */
export function place(hash) {
  const [, name, query] = /^#\/(\w+)(?:\?(.*))?$/.exec(hash) ?? [];
  const subject = SUBJECTS.find((one) => one.name === name);
  const { prefix = '', in: scope, page, lock } = Object.fromEntries(new URLSearchParams(query));
  return {
    subject, prefix: subject?.hasPrefix ? prefix : '', ...(isScope(scope) && !subject?.coversCluster && { scope }),
    ...(/^[1-9]\d*$/.test(page) && { page: Number(page) }), ...(lock && subject === SESSIONS && { lock }),
  };
}

/** Leaves out a search, which may be the id of a session. */
export function hashOf({ subject, prefix, scope, page, lock }) {
  const part = prefix && !subject?.hasPrefix ? { in: scope } : { prefix, in: scope, lock, page: page > 1 && page };
  return subject ? withQuery(`#/${subject.name}`, part).replaceAll('%2F', '/') : '#/';
}

export class Views {
  constructor(list, told) {
    Object.assign(this, { list, told, typing: null, lookAt: 0 });
    addEventListener('hashchange', () => this.arrive());
    byId('prefix').addEventListener('input', () => {
      clearTimeout(this.typing);
      this.typing = setTimeout(() => this.search(), TYPING_MS);
    });
    byId('scope').addEventListener('change', () => {
      this.place = { ...this.place, scope: byId('scope').value };
      this.search();
    });
    byId('search').addEventListener('submit', (event) => {
      event.preventDefault();
      this.search();
    });
  }

  /** Shows what the address names. */
  arrive() {
    this.show(place(location.hash));
    byId('prefix').value = this.place.prefix;
  }

  search() {
    const prefix = byId('prefix').value;
    this.show({ ...this.place, prefix, page: 1, lock: prefix ? '' : this.place.lock });
    history.replaceState(null, '', hashOf(this.place));
  }

  show(next) {
    clearTimeout(this.typing);
    this.place = next;
    this.list.open(next);
    document.title = next.subject ? `Balsa: ${next.subject.name}` : 'Balsa';
    const current = next.subject?.under ?? next.subject;
    byId('views').querySelectorAll('a').forEach((link) =>
      link.setAttribute('aria-current', place(link.hash).subject === current ? 'page' : 'false'));
    this.told();
  }

  /** Keeps the number of the page in the address. */
  notePage() {
    const page = this.list.listing?.number() ?? 1;
    if (page !== (this.place.page ?? 1)) {
      this.place = { ...this.place, page };
      history.replaceState(null, '', hashOf(this.place));
    }
  }

  /** Shows the link to the projections while there are some. Only their keys tell that. */
  async lookForProjections(nodes, picture) {
    const { status } = picture;
    if (Date.now() >= this.lookAt && status?.keyValues?.includes(status.group) && picture.leader()) {
      this.lookAt = Infinity;
      await hasProjections(nodes).then((has) => { byId('to-projections').hidden = !has; }, () => {});
      this.lookAt = Date.now() + PROJECTIONS_MS;
    }
  }

  /** Draws links to this view on the other nodes, and those to the views that not every cluster has. */
  drawLinks(nodes, picture) {
    this.notePage();
    const path = `/${hashOf(this.place)}`;
    const others = [...nodes.addresses].filter(([id, address]) => address !== nodes.home && picture.nodes.has(id))
      .map(([id, address]) => [id, nodes.locate(address, path), picture.nodes.get(id).up === false]);
    byId('to-keys').hidden = picture.status?.keyValues?.length === 0;
    byId('to-entities').hidden = !hasJournal(picture.status);
    this.lookForProjections(nodes, picture);
    byId('to-shards').hidden = !picture.status?.shards;
    byId('to-readers').hidden = !picture.status?.shards;
    byId('others').hidden = others.length === 0;
    redraw(byId('links'), others, ([id, href, down]) =>
      el('li', {}, el('a', { href }, id), down ? ' (does not answer)' : null));
  }
}
