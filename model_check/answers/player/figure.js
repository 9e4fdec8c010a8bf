// The drawing of one moment: servers around a circle, their fields, and the messages between them.
// Lengths are in units of the drawing, whose centre is (0, 0).

const WIDTH = 400, REACH_X = 122, REACH_Y = 125, ROW = 16, LETTER = 7.3;
const MOST_FIELDS = 5, MOST_CELLS = 3;
/** Around more servers than this there is no room for their fields, which go into rows below. */
const MOST_WITH_FIELDS = 4, FIELDS_IN_ROW = 2;

/** The class that colours a log entry by its first number, the term. @param {string} cell */
const tint = (cell) => `tint${Number(/\d+/.exec(cell)?.[0] ?? 0) % 4}`;

/** @param {string} text @param {number} most */
const clipped = (text, most) => (text.length <= most ? text : `${text.slice(0, most - 1)}…`);

/** Where each node stands. The hub is in the middle. @param {Cast} cast @returns {Point[]} */
function seats({ nodes, hub }) {
  const count = nodes.length - Number(hub);
  const first = -Math.PI / 2 - (count % 2 ? 0 : Math.PI / count);
  const angles = Array.from({ length: count }, (_, i) => first + (2 * Math.PI * i) / count);
  const widest = Math.max(0.1, ...angles.map(Math.cos));
  /** @type {Point[]} */
  const ring = angles.map((a) => [(Math.cos(a) / widest) * REACH_X, Math.sin(a) * REACH_Y]);
  return hub ? [[0, count === 2 ? -REACH_Y : 0], ...ring] : ring;
}

/** The fields written at each server. If there are too many, logs and roles come first, then those
 * that change. @param {Moment[]} moments */
function shownFields(moments) {
  const [first] = moments;
  const fields = first.own.at(-1) ?? [];
  const ranked = fields.map(([name, value], k) => {
    const changes = moments.some((m) => m.own.some((own, i) => `${own[k]}` !== `${first.own[i][k]}`));
    const central = Array.isArray(value) || /^(role|commit)/.test(name);
    return { name, rank: 2 * Number(changes) + Number(central) };
  });
  return ranked.sort((a, b) => b.rank - a.rank).slice(0, MOST_FIELDS).map(({ name }) => name);
}

/** The role of a server. It is shown as crashed during the step in which it restarts.
 * @param {Moment} moment @param {number} node @returns {Role} */
function roleOf(moment, node) {
  if (moment.node === node && ["restart", "crash"].includes(moment.action)) return "crashed";
  const values = moment.own[node].map(([, value]) => value);
  if (values.includes("LEADER")) return "leader";
  return values.includes("CANDIDATE") || values.includes("PRE_CANDIDATE") ? "candidate" : "follower";
}

/** The roles that the legend explains: none unless the protocol has leaders or candidates.
 * @param {Story} story @param {boolean} interactive whether the reader can crash servers */
function legendRoles({ moments, nodes }, interactive) {
  const seen = new Set(moments.flatMap((moment) => nodes.map((_, node) => roleOf(moment, node))));
  const hasRoles = seen.has("leader") || seen.has("candidate") ||
    moments[0].own.some((own) => own.some(([, value]) => value === "FOLLOWER"));
  return ROLES.filter((role) => (role === "crashed" ? interactive || seen.has(role) : hasRoles));
}

/** Messages of earlier steps that are still in the network and that nobody has received.
 * @param {Moment[]} moments @param {number} at */
function underWay(moments, at) {
  /** @type {Map<string, Sending>} */
  const waiting = new Map();
  for (const moment of moments.slice(0, at + 1)) {
    for (const m of moment.received) waiting.delete(m.text);
    for (const m of moment.sent) waiting.set(m.text, m);
  }
  for (const m of moments[at].sent) waiting.delete(m.text);
  const kept = moments[at].state.flatMap(([, value]) => value);
  return [...waiting.values()].filter((m) => m.dest !== null && kept.some((x) => x.startsWith(m.text)));
}

/** A field of a server. A sequence is a row of cells, tinted by their first number: in a log, the
 * term. @param {Line} line @param {boolean} changed @param {Point} where */
function field([name, value], changed, [x, y]) {
  const kind = changed ? "own new" : "own";
  if (!Array.isArray(value) || !value.length) {
    return h("text", { class: kind, x, y }, clipped(`${name} ${value.length ? value : "[]"}`, 21));
  }
  const cells = value.slice(-MOST_CELLS), wide = 41;
  const label = clipped(name, 20 - 5 * cells.length) + (cells.length < value.length ? "…" : "");
  const left = x + (label.length * LETTER - cells.length * wide) / 2;
  return h("g", {},
    h("text", { class: kind, x: left - (label.length * LETTER) / 2 - 3, y }, label),
    cells.map((cell, i) => h("g", { class: `cell ${tint(cell)}` },
      h("title", {}, cell),
      h("rect", { x: left + i * wide, y: y - 11, width: wide - 1, height: 15, rx: 2 }),
      h("text", { x: left + (i + 0.5) * wide, y }, clipped(cell, 6)))));
}

/** The area that two boxes share. Each is its centre, width and height.
 * @param {number[]} box @param {number[]} other */
function overlap([x, y, width, height], [otherX, otherY, otherWidth, otherHeight]) {
  return Math.max(0, (width + otherWidth) / 2 - Math.abs(x - otherX)) *
    Math.max(0, (height + otherHeight) / 2 - Math.abs(y - otherY));
}

/** The first place near `wanted` at which a label covers none of the boxes `taken`, which it joins.
 * @param {Point} wanted @param {number} width @param {number} height @param {number[][]} taken
 * @returns {Point} */
function freePlace([x, y], width, height, taken) {
  const shifts = Array.from({ length: 25 }, (_, i) => (i - 12) * 10);
  const boxes = shifts.flatMap((dx) => shifts.map((dy) => [x + dx, y + dy, width, height]))
    .sort((a, b) => Math.hypot(a[0] - x, a[1] - y) - Math.hypot(b[0] - x, b[1] - y));
  const box = boxes.find((b) => Math.abs(b[0]) + width / 2 <= WIDTH / 2 && !taken.some((t) => overlap(b, t))) ?? boxes[0];
  taken.push(box);
  return [box[0], box[1]];
}

/** An arrow, and the message on it. It keeps to its right, so that a reply does not cover its request.
 * @param {Sending} message @param {"sent" | "received" | "waiting"} kind
 * @param {Point} from @param {Point} to @param {number} row among those that go the same way
 * @param {number[][]} taken the boxes that its label must not cover */
function flight(message, kind, from, to, row, taken) {
  const long = Math.hypot(to[0] - from[0], to[1] - from[1]) || 1;
  const [dx, dy] = [(to[0] - from[0]) / long, (to[1] - from[1]) / long];
  /** @param {number} along @returns {Point} */
  const at = (along, aside = 12) => [from[0] + dx * along - dy * aside, from[1] + dy * along + dx * aside];
  const tip = long - RADIUS - 2;
  const name = kind === "waiting" ? "" : clipped(message.name, 18);
  const [width, height] = name ? [name.length * LETTER + 10, 19] : [14, 10];
  const clear = 13 + (Math.abs(dy) * width + Math.abs(dx) * height) / 2; // just beside the arrow
  const [x, y] = name ? freePlace(at(long / 2, clear), width, height + 2, taken) : at(RADIUS + 14 + 16 * row);
  const top = y - height / 2;
  const style = `--x: ${from[0] - x}px; --y: ${from[1] - y}px`;
  return {
    way: name && h("g", { class: `way ${kind}` },
      h("path", { class: "shaft", d: `M${at(RADIUS)}L${at(tip)}` }),
      h("path", { d: `M${at(tip - 8, 8)}L${at(tip)}L${at(tip - 8, 16)}` })),
    letter: h("g", { class: `letter ${kind}`, style },
      h("title", {}, message.text),
      h("rect", { x: x - width / 2, y: top, width, height, rx: name ? 4 : 1 }),
      name ? h("text", { x, y: top + 14 }, name) : h("path", { d: `M${x - 7},${top}l7,6l7,-6` })),
  };
}

/** @param {Story} story @param {number} at @param {Point[]} places @param {number[][]} taken */
function flights(story, at, places, taken) {
  /** @type {Map<string, number>} */
  const rows = new Map();
  /** A message without an addressee goes from the hub to everybody, or from a server to the middle.
   * @param {Sending} m @returns {[Point, Point][]} */
  const ways = (m) => {
    /** @type {Point} */
    const middle = story.hub ? places[0] : [0, places.length === 2 ? -50 : 0];
    const from = m.source === null ? middle : places[m.source];
    if (m.dest !== null && m.dest !== m.source) return [[from, places[m.dest]]];
    return from === middle ? places.slice(Number(story.hub)).map((to) => [from, to]) : [[from, middle]];
  };
  /** @param {Sending[]} messages @param {Parameters<typeof flight>[1]} kind */
  const drawn = (messages, kind) => messages.flatMap((m) => ways(m).map(([from, to]) => {
    const key = `${from} ${to} ${kind === "waiting"}`, row = rows.get(key) ?? 0;
    rows.set(key, row + 1);
    return flight(m, kind, from, to, row, taken);
  }));
  const { received, sent } = story.moments[at];
  return [...drawn(underWay(story.moments, at), "waiting"), ...drawn(received, "received"), ...drawn(sent, "sent")];
}

/** @param {{story: Story, at: number, moving: boolean, down: Set<number>,
 *           pressed?: (node: number) => void}} given */
function Figure({ story, at, moving, down, pressed }) {
  const moment = story.moments[at], before = story.moments[Math.max(0, at - 1)];
  const places = seats(story), inRows = story.nodes.length - Number(story.hub) > MOST_WITH_FIELDS;
  const fields = shownFields(story.moments).slice(0, inRows ? FIELDS_IN_ROW : MOST_FIELDS);
  const room = RADIUS + 12 + (inRows ? ROW : ROW * fields.length);
  const taken = places.map(([x, y]) => [x, y, 2 * RADIUS + 8, 2 * RADIUS + 12]);
  const top = Math.min(-60, ...places.map(([, y]) => y - (y < -1 ? room : RADIUS + 8)));
  const below = Math.max(0, ...places.map(([, y]) => y)) + room;
  const bottom = below + (inRows ? (ROW + 2) * story.nodes.length : 0);
  taken.push([0, below + WIDTH / 2, WIDTH, WIDTH], [0, top - WIDTH / 2, WIDTH, WIDTH]);
  const nodes = story.nodes.map((name, i) => {
    const [x, y] = places[i], was = new Map(before.own[i]), hub = story.hub && i === 0;
    const own = moment.own[i].filter(([field]) => fields.includes(field));
    const first = y < -1 ? y - RADIUS - 13 - ROW * (own.length - 1) : y + RADIUS + ROW + 5;
    const rowY = below + (ROW + 2) * i + 12;
    /** @param {number} k @returns {Point} */
    const where = (k) => (inRows ? [-70 + 170 * k, rowY] : [x, first + ROW * k]);
    own.forEach(([field, value], k) =>
      taken.push([where(k)[0], where(k)[1] - 4, LETTER * Math.min(21, `${field} ${value}`.length + 2), ROW]));
    const role = down.has(i) ? "crashed" : roleOf(moment, i), radius = RADIUS + (hub ? 4 : 0);
    return h("g", { class: hub ? "server hub" : "server", onClick: () => hub || pressed?.(i) },
      h("g", { transform: `translate(${x} ${y})` },
        moment.node === i && !moment.lost && h("circle", { class: "acts", r: radius + 6 }),
        h(ServerSymbol, { role, radius, name: clipped(name, hub ? 9 : 5) })),
      inRows && own.length > 0 && h("text", { x: 20 - WIDTH / 2, y: rowY }, clipped(name, 5)),
      own.map((line, k) => field(line, `${was.get(line[0])}` !== `${line[1]}`, where(k))));
  });
  const messages = flights(story, at, places, taken);
  return h("svg", { viewBox: `${-WIDTH / 2} ${top} ${WIDTH} ${bottom - top}`, "aria-hidden": "true" },
    messages.map((m) => m.way),
    nodes,
    // A new key for each step starts the animation again.
    h("g", { key: at, class: moving ? "moving" : "" }, messages.map((m) => m.letter)));
}
