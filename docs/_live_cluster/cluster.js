// <ballotproof-cluster>: five Raft or Paxos servers in simulated time, with controls for time and for faults.
// The element holds a recorded run as JSON, and a table for readers without scripts, which it replaces.

const SLOWDOWNS = [300, 100, 30, 10, 3, 1];
/** The clock never jumps by more real time than this, nor runs further ahead of Python's frames. */
const MOST_LAG_MS = 250;
/** Longer than any timer, so that an interval of this length has an event unless all servers are down. */
const LONGEST_WAIT_TICKS = 301;
const REDUCED_MOTION = matchMedia("(prefers-reduced-motion: reduce)");

class LiveCluster extends HTMLElement {
  /** Set when the element is connected. */
  timeline = /** @type {Timeline} */ ({});
  /** The simulated time that is shown, in milliseconds. */
  clock = 0;
  slowdown = 30;
  /** The pending animation frame, or 0 while paused. */
  animation = 0;
  selectedMessage = 0;

  connectedCallback() {
    const data = this.querySelector('script[type="application/json"]');
    if (!data) return;
    this.timeline = new Timeline(JSON.parse(data.textContent ?? ""), () => this.animation || this.render());
    this.clock = Number(this.dataset.start);
    this.replaceChildren();
    this.classList.add("bp-run");
    this.setAttribute("role", "group");
    this.setAttribute("aria-label", TEXT.title);
    if (REDUCED_MOTION.matches) this.render();
    else this.play();
  }

  disconnectedCallback() {
    this.pause();
  }

  // ------------------------------------------------------------------------------------ time
  play() {
    const { timeline } = this;
    if (this.animation) return;
    if (this.clock >= timeline.known) {
      if (timeline.extensible) timeline.extendTo(Math.floor(this.clock) + 1);
      else this.clock = timeline.frames[0].time;
    }
    let previous = performance.now();
    const onFrame = () => {
      const now = performance.now();
      this.animation = requestAnimationFrame(onFrame);
      this.advance(Math.min(MOST_LAG_MS, now - previous) / this.slowdown);
      previous = now;
    };
    this.animation = requestAnimationFrame(onFrame);
    this.render();
  }

  pause() {
    cancelAnimationFrame(this.animation);
    this.animation = 0;
    this.render();
  }

  /** Let simulated time pass. A recording pauses at its end, so that Python is never loaded unasked.
   * @param {number} ticks */
  advance(ticks) {
    const { timeline } = this;
    if (timeline.live && timeline.extensible) {
      const limit = timeline.known + 1 + MOST_LAG_MS / this.slowdown;
      this.clock = Math.max(this.clock, Math.min(this.clock + ticks, limit));
      timeline.extendTo(Math.floor(this.clock));
    } else if (!timeline.busy) {
      this.clock = Math.max(timeline.frames[0].time, Math.min(this.clock + ticks, timeline.known));
      if (this.clock >= timeline.known) return this.pause();
    }
    this.render();
  }

  /** @param {number} time */
  seek(time) {
    this.clock = time;
    this.pause();
  }

  stepBack() {
    const { frames } = this.timeline;
    this.seek(frames[this.timeline.indexAt(Math.ceil(this.clock) - 1)].time);
  }

  async stepForward() {
    const { timeline } = this, next = () => timeline.frames[timeline.indexAt(this.clock) + 1];
    this.pause();
    if (!next()) await timeline.extendTo(Math.floor(this.clock) + LONGEST_WAIT_TICKS);
    if (next()) this.seek(next().time);
  }

  // -------------------------------------------------------------------------------- commands
  get frame() {
    return this.timeline.frames[this.timeline.indexAt(this.clock)];
  }

  get acceptsCommands() {
    return this.timeline.loader !== null && !this.frame.failure;
  }

  /** @type {Send} */
  send = (name, ...targets) => {
    if (!this.acceptsCommands || !targets.length) return;
    this.timeline.addCommands(Math.floor(this.clock), name, targets);
    this.render();
  };

  /** @param {Variant} variant */
  startOver(variant) {
    this.timeline.reset(variant);
    this.clock = 0;
    if (REDUCED_MOTION.matches) this.render();
    else this.play();
  }

  /** Pause, and show a message in the list. @param {number} id */
  inspect(id) {
    this.selectedMessage = id;
    this.pause();
    /** @type {HTMLDetailsElement} */ (this.querySelector(".in-flight")).open = true;
    this.querySelector(".selected")?.scrollIntoView({ block: "nearest" });
  }

  // --------------------------------------------------------------------------------- showing
  render() {
    const { timeline, frame, send, acceptsCommands: usable } = this, { failure } = frame;
    if (failure) this.clock = frame.time;
    const { clock } = this;
    preact.render([
      this.timeControls(),
      this.faultControls(),
      this.runControls(),
      h("div", { role: "alert" }, failure && h("div", { class: "end" },
        h("strong", {}, failure.name ? TEXT.isFalse(failure.name) : TEXT.otherFailure), h("div", {}, failure.text))),
      h("div", { class: "board" },
        h(Ring, { frame, clock, still: REDUCED_MOTION.matches, send, inspect: (id) => this.inspect(id) }),
        h(ServerRows, { frame, usable, send }),
        h(Properties, { frame }),
        h(Journal, { frames: timeline.frames, index: timeline.indexAt(clock) })),
      h(MessageList, { frame, selected: this.selectedMessage, usable, send }),
    ], this);
  }

  describeMode() {
    const { error, progress, live, loader } = this.timeline;
    if (error) return TEXT.broken(error);
    if (progress !== null && !live) return TEXT.loading(10 * Math.floor(10 * progress));
    if (this.frame.failure) return TEXT.halted;
    return live ? TEXT.live : loader === null ? TEXT.recordedOnly : TEXT.recorded;
  }

  timeControls() {
    const { timeline } = this, now = Math.floor(this.clock), first = timeline.frames[0].time;
    return h("div", { class: "bar" },
      this.animation
        ? commandButton(WORDS.pause, () => this.pause(), true, { class: "onward toggle" })
        : commandButton(WORDS.play, () => this.play(), true, { class: "onward toggle" }),
      commandButton("◀", () => this.stepBack(), now > first, { "aria-label": TEXT.earlier, title: TEXT.earlier }),
      commandButton("▶", () => this.stepForward(), now < timeline.known || timeline.extensible,
        { "aria-label": TEXT.later, title: TEXT.later }),
      h("input", {
        type: "range", min: first, max: Math.max(now, timeline.known), value: now,
        "aria-label": TEXT.time, "aria-valuetext": `${now} ms`,
        onInput: (/** @type {{currentTarget: HTMLInputElement}} */ event) => this.seek(event.currentTarget.valueAsNumber),
      }),
      h("span", { class: "clock" }, `${now} ms`),
      h(Menu, {
        label: TEXT.speed,
        value: String(this.slowdown),
        options: SLOWDOWNS.map((factor) => [String(factor), TEXT.slowed(factor)]),
        choose: (factor) => ((this.slowdown = Number(factor)), this.render()),
      }));
  }

  faultControls() {
    const { send, acceptsCommands: usable } = this, { servers } = this.frame;
    /** @param {(server: ServerView) => boolean} test */
    const nodes = (test) => servers.flatMap((server, i) => (test(server) ? [i + 1] : []));
    const [leader] = nodes((s) => (IS_PAXOS ? s.timer !== null : s.role === "leader"))
      .sort((a, b) => servers[b - 1].term - servers[a - 1].term);
    const down = nodes((s) => s.role === "crashed"), cutOff = nodes((s) => s.partitioned);
    return h("div", { class: "bar faults" },
      commandButton(TEXT.sendRequest, () => send("request", leader ?? nodes((s) => s.role !== "crashed").at(0) ?? 1), usable),
      IS_PAXOS && commandButton(PAXOS_TEXT.twoRequests, () => send("request", 1, 3), usable),
      commandButton(TEXT.stopLeader, () => send("stop", leader), usable && leader > 0),
      commandButton(TEXT.isolateLeader, () => send("partition", leader), usable && leader > 0 && !cutOff.includes(leader)),
      commandButton(TEXT.repair, () => (send("restart", ...down), send("join", ...cutOff)), usable && down.length + cutOff.length > 0));
  }

  runControls() {
    const { timeline } = this;
    return h("div", { class: "bar run" },
      h("small", { class: "mode", role: "status" }, this.describeMode()),
      timeline.loader !== null && h("span", { class: "restart" },
        h(Menu, {
          label: TEXT.variant,
          value: timeline.script.variant,
          options: Object.entries(TEXT.variants),
          choose: (variant) => this.startOver(/** @type {Variant} */ (variant)),
        }),
        commandButton(WORDS.anew, () => this.startOver(timeline.script.variant))));
  }
}

/** @typedef {{label: string, value: string, options: string[][], choose: (value: string) => void}} MenuProps */

/** A select that is left alone while the page animates: resetting its value would close its list.
 * @extends {preact.Component<MenuProps>} */
class Menu extends preact.Component {
  /** @param {MenuProps} next */
  shouldComponentUpdate(next) {
    return next.value !== this.props.value;
  }

  render() {
    const { label, value, options, choose } = this.props;
    const onChange = (/** @type {{currentTarget: HTMLSelectElement}} */ event) => choose(event.currentTarget.value);
    return h("select", { "aria-label": label, value, onChange }, options.map(([key, text]) => h("option", { value: key }, text)));
  }
}

customElements.define("ballotproof-cluster", LiveCluster);
