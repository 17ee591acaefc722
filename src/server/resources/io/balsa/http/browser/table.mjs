// The table of nodes: shows the same as the ring, in figures.

import { drawTitles, el, say } from './dom.mjs';
import { isBehind, letter, number, role as roleOf, tint } from './words.mjs';

const INDEXES = ['last', 'durable', 'commit', 'applied'];
const COLUMNS = ['role', 'behind', 'heard', 'term', 'vote', ...INDEXES];
const TITLES = { heard: 'heard leader', durable: 'on disk' };

function row(id) {
  const cells = Object.fromEntries(COLUMNS.map((name) =>
    [name, el('td', { class: name, 'data-label': TITLES[name] ?? name })]));
  const badge = el('span', { class: 'badge', 'aria-hidden': 'true' });
  const role = el('span');
  cells.role.append(badge, ' ', role);
  return { element: el('tr', {}, el('th', { scope: 'row' }, id), ...Object.values(cells)), cells, badge, role };
}

function heard(server, silence) {
  if (server.role === 'Leader') {
    return 'leads';
  }
  return silence === null ? '–' : `${number(silence)} ms`;
}

export class NodeTable {
  constructor(body) {
    Object.assign(this, { body, rows: new Map() });
    drawTitles(body, ['node', ...COLUMNS.map((name) => TITLES[name] ?? name)]);
  }

  draw(picture, now) {
    const servers = picture.servers();
    const ids = servers.map((server) => server.id);
    if (String(ids) !== String([...this.rows.keys()])) {
      this.rows = new Map(ids.map((id) => [id, row(id)]));
      this.body.replaceChildren(...[...this.rows.values()].map(({ element }) => element));
    }
    servers.forEach((server) => this.fill(this.rows.get(server.id), server, picture, now));
  }

  fill({ element, cells, badge, role }, server, picture, now) {
    const down = server.up === false;
    const behind = picture.behind(server);
    element.className = `${tint(picture, server)}${down ? ' down' : ''}${isBehind(picture, server) ? ' trails' : ''}`;
    say(badge, letter(server));
    badge.className = `badge ${down ? 'Stopped' : tint(picture, server)}`;
    say(role, picture.isDeposed(server) ? 'old leader' : roleOf(server));
    const known = picture.isKnown(server) && !(down && picture.status); // a live node may have gone on unseen
    say(cells.vote, known ? server.vote ?? '–' : '–');
    ['term', ...INDEXES].forEach((name) => say(cells[name], known ? number(server[name]) : '–'));
    say(cells.behind, known && !picture.isPartial() ? number(behind) : '–');
    say(cells.heard, down ? '–' : heard(server, picture.silence(server, now)));
  }
}
