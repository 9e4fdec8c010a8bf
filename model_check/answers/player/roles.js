// The symbol of a server, whose shape shows its role: a leader wears a crown, a candidate is a
// diamond, a follower a plain circle, and a crashed server is dashed and crossed out.

const { h } = preact;
const RADIUS = 24;

/** @type {Role[]} */
const ROLES = ["follower", "candidate", "leader", "crashed"];

/** The symbol with a name in it, centred on (0, 0).
 * @param {{role: Role, name?: string, radius?: number}} props */
function ServerSymbol({ role, name = "", radius = RADIUS }) {
  return h("g", { class: `symbol ${role}` },
    role === "candidate"
      ? h("rect", { class: "node", x: -20, y: -20, width: 40, height: 40, rx: 4, transform: "rotate(45)" })
      : h("circle", { class: "node", r: radius }),
    role === "leader" && h("path", {
      class: "crown", d: "M-11,-3l-2,-13l7,5l6,-9l6,9l7,-5l-2,13z", transform: name ? null : "translate(0 13) scale(1.3)",
    }),
    role === "crashed" && h("path", { class: "cross", d: "M-17,-17L17,17M17,-17L-17,17" }),
    name && h("text", { class: "name", y: role === "leader" ? 13 : 5 }, name));
}

/** The key to the symbols. @param {{roles: Role[]}} props */
function RoleLegend({ roles }) {
  return h("div", { class: "legend", "aria-hidden": "true" }, roles.map((role) =>
    h("span", {}, h("svg", { viewBox: "-30 -30 60 60" }, h(ServerSymbol, { role })), WORDS.roles[role])));
}
