// The frames of one run, and the commands that determine it. It starts as the build's recording, and
// asks Python for frames once the reader gives a command or plays beyond the recording's end.

const KEPT_FRAMES = 6000;

class Timeline {
  /** @type {PythonWorker | null} */
  python = null;
  /** Whether Python has answered yet. */
  live = false;
  /** @type {number | null} how much of Python has been downloaded, while it loads */
  progress = null;
  error = "";
  /** Counts the changes of the script, so that an answer for an earlier script is ignored. */
  revision = 0;
  busy = false;
  wanted = 0;

  /** @param {Recording} recording @param {() => void} onChange */
  constructor({ script, frames, loader }, onChange) {
    this.script = script;
    this.frames = frames;
    this.loader = loader;
    this.onChange = onChange;
    /** The frames are complete up to this time. */
    this.known = this.lastFrame.time;
  }

  get lastFrame() {
    return this.frames[this.frames.length - 1];
  }

  /** Whether there can be frames after `known`. */
  get extensible() {
    return this.loader !== null && !this.error && !this.lastFrame.failure;
  }

  /** The index of the frame that is current at a time. @param {number} time */
  indexAt(time) {
    let index = this.frames.length - 1;
    while (index > 0 && this.frames[index].time > time) index--;
    return index;
  }

  /** Add commands at a time. Whatever came after that time is discarded.
   * @param {number} at @param {CommandName} name @param {number[]} targets */
  addCommands(at, name, targets) {
    const kept = this.script.commands.filter((command) => command.at <= at);
    this.frames.length = this.indexAt(at) + 1;
    this.replaceScript({ ...this.script, commands: [...kept, ...targets.map((target) => ({ at, name, target }))] }, at);
  }

  /** Begin a new run. The first frame of the old one stays until Python answers. @param {Variant} variant */
  reset(variant) {
    this.frames = [{ ...this.frames[0], time: 0 }];
    this.replaceScript({ seed: Math.floor(Math.random() * 2 ** 31), variant, commands: [] }, 0);
  }

  /** @param {Script} script @param {number} since the first time at which it differs from the old one */
  replaceScript(script, since) {
    this.script = script;
    this.revision++;
    this.known = Math.min(this.known, since - 1);
    this.wanted = since;
    this.error = "";
    this.extendTo(since);
  }

  /** Compute the frames up to a time. At most one call to Python is under way. @param {number} time */
  async extendTo(time) {
    this.wanted = Math.max(this.wanted, time);
    if (this.busy) return;
    this.busy = true;
    try {
      while (this.extensible && this.known < this.wanted) await this.fetchFrames();
    } catch (error) {
      this.error = String(error instanceof Error ? error.message : error).trim().split("\n").at(-1) || "?";
      this.python?.stop();
      this.python = null;
      this.live = false;
    }
    this.busy = false;
    this.progress = null;
    this.onChange();
  }

  async fetchFrames() {
    const python = this.python ?? (await this.startPython());
    const { script, revision, wanted: until } = this, since = this.known + 1;
    const frames = /** @type {Frame[]} */ (await python.call("cluster_frames.compute_frames", { script, since, until }));
    this.live = true;
    this.progress = null;
    if (revision !== this.revision) return;
    this.frames = [...this.frames.filter((frame) => frame.time < since), ...frames].slice(-KEPT_FRAMES);
    this.known = this.lastFrame.failure ? this.lastFrame.time : until;
  }

  /** @returns {Promise<PythonWorker>} */
  async startPython() {
    const report = (/** @type {number} */ fraction) => {
      this.progress = fraction;
      this.onChange();
    };
    report(0);
    const { Python } = await import(new URL(String(this.loader), location.href).href);
    return (this.python = new Python(report));
  }
}
