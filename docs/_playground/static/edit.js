// <ballotproof-edit>: a code block that the reader can edit and check.
// It holds the block as Sphinx wrote it, and a `Source` as JSON (docs/_ext/playground.py).

import { encodeFragment } from "./links.js";
import { Python, Stopped } from "./python.js";
import { WORDS } from "./words.js";

/** `text` is editable. The file is `before`, then `text` indented by `indent` columns, then `after`.
 * In an `experiment` of the book it is one function of a core. `broken` is the suggested edit.
 * @typedef {{file: string, before: string, text: string, after: string, indent: number,
 *   model: string, models: string[], properties: string[], goal: string, known_bugs: object[],
 *   experiment?: {scenario: string, function: string}, broken?: string,
 *   effort?: number, is_lab?: boolean}} Source */

/** The `Answer` of python/page_checker.py.
 * @typedef {{status: string, headline?: string, bounds?: string, report: string, warnings?: string,
 *   printed?: string, diagnostics?: import("../bundled/editor.js").Diagnostic[], trace?: object,
 *   models?: string[], model?: string, unmet_goal?: string, pages?: string[]}} Answer */

/** Create an element. Strings among its children are text.
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} tag @param {Partial<HTMLElementTagNameMap[K]>} properties
 * @param {(Node | string)[]} children */
export function element(tag, properties = {}, ...children) {
  const created = Object.assign(document.createElement(tag), properties);
  created.append(...children);
  return created;
}

/** @param {string} text @param {() => void} onclick */
export const button = (text, onclick, className = "") =>
  element("button", { type: "button", className, onclick }, text);

/** @param {string} text */
const preformatted = (text) => element("pre", { tabIndex: 0 }, text);

/** @param {string} title @param {string} text */
const folded = (title, text, open = false) =>
  element("details", { open }, element("summary", {}, title), preformatted(text));

/** @type {Edit | undefined} All editors of a page share one worker, so one check runs at a time. */
let running;
let isWarm = false;
const python = new Python((fraction) =>
  running?.say(fraction < 1 ? WORDS.loading(Math.floor(100 * fraction)) : WORDS.checking));

/** End the worker, with whatever the checked code has changed in it. */
export function stopPython() {
  python.stop();
  isWarm = false;
}

export class Edit extends HTMLElement {
  /** @type {Source} */
  source = JSON.parse(this.querySelector("script")?.textContent ?? "");
  /** @type {import("../bundled/editor.js").Editor | undefined} */
  editor;
  /** @type {Promise<void> | undefined} */
  opening;
  code = /** @type {HTMLElement} */ (this.querySelector(".highlight"));
  status = element("p", { className: "message", role: "status" });
  result = element("div", { className: "result" });
  editButton = button(WORDS.edit, () => this.edit(0));
  checkButton = button(WORDS.check, () => (running === this ? this.abandonCheck() : this.check()), "primary");
  bar = element("div", { className: "controls" }, this.checkButton, this.editButton);
  /** Whether the text is being replaced by this script, and not by the reader. */
  isReplacing = false;

  connectedCallback() {
    this.classList.add("bp-edit");
    this.bar.append(button(WORDS.reset, () => this.reset()), ...this.createOtherControls());
    this.append(this.bar, this.status, this.result);
    this.say(WORDS.invitation);
    this.code.addEventListener("click", () => this.editAtSelection());
    // Sphinx takes "/" for its search field, unless a form field has the focus.
    this.code.addEventListener("keydown", (event) => event.stopPropagation());
  }

  /** @returns {HTMLElement[]} */
  createOtherControls() {
    const { broken } = this.source;
    if (broken !== undefined) return [button(WORDS.makeEdit, () => this.checkText(broken), "aside")];
    const open = async () => {
      const fragment = await encodeFragment({ source: this.fileText, model: this.source.model });
      window.open(new URL(`../../playground.html${fragment}`, import.meta.url), "_blank", "noopener");
    };
    return [button(WORDS.open, open, "aside")];
  }

  /** @param {string} text */
  say(text, kind = "") {
    this.status.textContent = text;
    this.status.dataset.kind = kind;
  }

  // -------------------------------------------------------------------------------- editing
  /** The whole file, with the reader's text in its place. */
  get fileText() {
    const { before, text, after, indent } = this.source;
    return before + (this.editor?.text ?? text).replace(/^(?=.)/gm, " ".repeat(indent)) + after;
  }

  /** Replace the code block by the editor, which is downloaded only now. */
  openEditor() {
    return (this.opening ??= import("./editor.js").then(({ Editor }) => {
      const { before, text, indent } = this.source;
      this.code.replaceChildren();
      this.editor = new Editor({
        parent: this.code, text, indent, label: WORDS.code, firstLine: before.split("\n").length,
        onChange: () => this.isReplacing || this.noteChange(),
        onCheck: () => this.check(),
      });
      this.editButton.remove();
    }, () => this.say(WORDS.notLoaded, "error")));
  }

  /** @param {number} offset */
  async edit(offset) {
    await this.openEditor();
    this.editor?.focus(offset);
  }

  /** A click in the code block starts editing there. Selecting text to copy does not. */
  editAtSelection() {
    const selection = getSelection(), range = document.createRange();
    if (this.editor || (selection && !selection.isCollapsed)) return;
    if (selection?.focusNode && this.code.contains(selection.focusNode)) {
      range.setStart(this.code, 0);
      range.setEnd(selection.focusNode, selection.focusOffset);
    }
    this.edit(range.toString().length);
  }

  noteChange() {
    if (!isWarm && !running) python.call("page_checker.warm_up").catch(() => {}); // Check reports it
    isWarm = true;
    this.markOutdated();
  }

  markOutdated() {
    if (running === this || !this.result.hasChildNodes()) return;
    this.result.classList.add("outdated");
    this.say(WORDS.changed);
  }

  /** Go back to the text of `source`. The editor can undo this. */
  reset() {
    this.abandonCheck();
    this.isReplacing = true;
    if (this.editor) this.editor.text = this.source.text;
    this.isReplacing = false;
    this.showResult();
    this.say(WORDS.invitation);
  }

  // ------------------------------------------------------------------------------- checking
  /** Check and Stop are one button, so that it keeps the focus. @param {boolean} isRunning */
  setRunning(isRunning) {
    running = isRunning ? this : undefined;
    this.checkButton.textContent = isRunning ? WORDS.stop : WORDS.check;
    this.status.ariaLive = isRunning ? "off" : "polite"; // counts change too often to be read out
  }

  abandonCheck() {
    if (running !== this) return;
    stopPython();
    this.setRunning(false);
    this.showResult();
    this.say(WORDS.stopped, "unknown");
  }

  /** @param {string} text */
  async checkText(text) {
    await this.openEditor();
    if (!this.editor) return;
    this.abandonCheck();
    this.isReplacing = true;
    this.editor.text = text;
    this.isReplacing = false;
    await this.check();
  }

  async check() {
    if (running === this) return;
    running?.abandonCheck();
    const { file, model, properties, goal, known_bugs, before, after, experiment, effort } = this.source, source = this.fileText;
    const editable = [before, source.slice(0, -after.length)].map((text) => text.split("\n").length);
    this.setRunning(true);
    this.result.classList.add("outdated");
    this.say(WORDS.checking);
    isWarm = true;
    try {
      const [name, request] = experiment
        ? ["book_checker.check_edit", { source, ...experiment }]
        : ["page_checker.check_source", { source, file, model, properties, goal, known_bugs, editable, effort }];
      /** @type {Answer} */
      const answer = await python.call(name, request, (progress) => {
        if (typeof progress === "string") this.say(`${WORDS.checking} ${progress}`);
        else this.say(progress > 1 ? WORDS.searching(Number(progress)) : WORDS.checking);
      });
      if (answer.diagnostics?.length) await this.openEditor();
      if (running !== this) return;
      const isCurrent = source === this.fileText && model === this.source.model;
      this.setRunning(false);
      this.showAnswer(answer, isCurrent);
      if (!isCurrent) this.markOutdated();
    } catch (error) {
      if (error instanceof Stopped) return;
      stopPython();
      this.setRunning(false);
      this.showResult(folded(WORDS.report, String(error)));
      this.say(WORDS.failed, "error");
    }
  }

  /** @param {Answer} answer @param {boolean} isCurrent whether it is about the present text */
  showAnswer(answer, isCurrent) {
    const { status, headline, bounds, report, warnings, printed, diagnostics, trace, unmet_goal } = answer;
    const parts = [];
    if (unmet_goal !== undefined) {
      const className = unmet_goal ? "mark" : "mark solved";
      parts.push(element("p", { className }, unmet_goal ? `${WORDS.unsolved} ${unmet_goal}` : WORDS.solved));
    }
    if (warnings) parts.push(preformatted(warnings));
    for (const page of answer.pages ?? []) {
      const chapter = /^book\/(\d+)_\w+$/.exec(page); // the checked code could name any address
      if (!chapter) continue;
      const href = new URL(`../../${page}.html`, import.meta.url).href;
      parts.push(element("p", {}, element("a", { href, target: "_blank" }, WORDS.chapter(Number(chapter[1])))));
    }
    // In the book, the recorded run below shows the suggested edit, with notes.
    const isSuggested = isCurrent && !!this.editor && this.editor.text === this.source.broken;
    const isNarrated = isSuggested && status === "violated" && !!this.source.experiment;
    if (trace && !isNarrated) {
      const player = document.createElement("ballotproof-run");
      player.append(element("script", { type: "application/json" }, JSON.stringify(trace)));
      parts.push(player);
    }
    if (printed) parts.push(folded(WORDS.printed, printed, true));
    const isExplained = trace || ["holds", "passed", "unknown"].includes(status);
    parts.push(isExplained ? folded(WORDS.report, report, !!this.source.experiment && !trace) : preformatted(report));
    this.showResult(...parts);
    if (isNarrated) this.classList.remove("has-result");
    this.say(headline ?? WORDS.invalid, status);
    if (bounds) this.status.append(element("span", {}, ` for ${bounds}`));
    this.editor?.showDiagnostics(isCurrent ? diagnostics ?? [] : []);
  }

  /** While there is a result, the style sheet hides a recorded run below. @param {Node[]} parts */
  showResult(...parts) {
    this.result.replaceChildren(...parts);
    this.result.classList.remove("outdated");
    this.classList.toggle("has-result", parts.length > 0);
  }
}

customElements.define("ballotproof-edit", Edit);
