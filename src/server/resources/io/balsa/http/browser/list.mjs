// Draws the page of keys, locks or sessions that a listing has read.

import { arrange, byId, drawTitles, el, redraw, say } from './dom.mjs';
import { Listing, obstacleTo } from './listing.mjs';
import { PLACE, choices, covered } from './scopes.mjs';
import { drawReplicas, replicaMap } from './shards.mjs';
import { timeOfDay } from './text.mjs';

/**
 * Besides what a `Listing` needs, a subject has the `field` of the answer with its items, the `id` of an item, a `note`
 * on the page, and `columns`. A column has a `title`, takes its data `of` an item, and may `draw` it as more than text.
 */
export class ListView {
  listing = null;

  constructor(nodes, told) {
    Object.assign(this, { nodes, told });
    const on = (id, act) => byId(id).addEventListener('click', () => {
      act();
      told();
    });
    on('previous', () => this.listing.back());
    on('next', () => this.listing.forward());
    on('refresh', () => { this.listing.due = 0; });
  }

  /** Shows the list at a place of `views.mjs`; nothing if that has no subject. */
  open({ subject, prefix, scope = '', page, lock }) {
    this.listing?.forget();
    this.listing = subject ? new Listing(subject, this.nodes, this.told) : null;
    this.listing?.open(prefix, page, lock);
    Object.assign(this, { scope, rows: new Map() });
    byId('rows').replaceChildren();
    byId('whole').close();
    byId('list').hidden = !subject;
    if (subject) {
      byId('list').className = subject.name;
      byId('search').hidden = !subject.hasPrefix && !subject.matches;
      say(byId('sought'), subject.sought ?? (subject.hasPrefix ? 'Prefix' : 'Id, lock, key or client'));
      byId('refresh').hidden = subject.polls;
      say(byId('h-list'), subject.name);
    }
  }

  columns() {
    return [...this.listing.subject.columns, ...(this.listing.scopes.length > 1 ? [PLACE] : [])];
  }

  /** Draws what only a cluster with shards has: the choice of the groups, and the map. */
  drawShards(status) {
    const { subject, page } = this.listing;
    const all = choices(subject, status);
    byId('scopes').hidden = all.length === 0;
    redraw(byId('scope'), all, ([value, label]) => el('option', { value }, label));
    if (byId('scope').value !== this.scope) {
      byId('scope').value = this.scope;
    }
    byId('map').hidden = !page?.shards;
    redraw(byId('hosts'), page?.shards ? replicaMap(page, status?.nodes ?? []) : [], drawReplicas);
  }

  /**
   * @param contact from `Live.contact`
   */
  draw(picture, contact) {
    const { listing } = this;
    listing.cover(covered(listing.subject, this.scope, picture.status));
    this.drawShards(picture.status);
    drawTitles(byId('rows'), this.columns().map(({ title }) => title));
    const obstacle = obstacleTo(listing, picture, contact);
    if (!obstacle && picture.status) { // only the status says which groups there are
      listing.keepUp(Date.now());
    }
    const { subject, page, cursors } = listing;
    const trouble = listing.trouble(obstacle);
    say(byId('trouble'), trouble);
    say(byId('found'), page ? listing.found() : trouble ? '' : 'Reading…');
    say(byId('note'), subject.note(page, picture, listing));
    say(byId('read'), page ? `read at ${timeOfDay(listing.readAt)}` : '');
    byId('list').toggleAttribute('data-stale', listing.isStale(obstacle || !contact.isCurrent, Date.now()));
    byId('previous').setAttribute('aria-disabled', String(cursors.length === 0));
    byId('next').setAttribute('aria-disabled', String(!page?.next));
    this.drawRows(page?.[subject.field] ?? [], picture.status);
  }

  drawRows(items, status) {
    const { subject } = this.listing;
    byId('items').hidden = items.length === 0;
    this.rows = new Map(items.map((item) => [`${item.scope} ${subject.id(item)}`, this.row(item, status)]));
    arrange(byId('rows'), [...this.rows.values()].map(({ element }) => element));
  }

  /** Changes only the cells whose data has changed, so that the focus and selected text stay. */
  row(item, status) {
    const { subject, page } = this.listing;
    const row = this.rows.get(`${item.scope} ${subject.id(item)}`) ?? {
      element: el('tr', {}, ...this.columns().map(({ title }, i) =>
        (i === 0 ? el('th', { scope: 'row' }) : el('td', { 'data-label': title })))),
      drawn: [],
    };
    this.columns().forEach(({ of, draw }, i) => {
      const data = of(item, page, status);
      if (row.drawn[i] !== JSON.stringify(data)) {
        row.drawn[i] = JSON.stringify(data);
        row.element.children[i].replaceChildren(el('div', {}, ...(draw ? draw(data, this.nodes) : [data])));
      }
    });
    return row;
  }
}
