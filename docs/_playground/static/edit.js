// <ballotproof-edit>: a code block that the reader can edit and check.
// It holds the block as Sphinx wrote it, and a `Source` as JSON (docs/_ext/playground.py).

import { readDraft, watchDrafts, writeDraft } from "./drafts.js";
import { encodeFragment } from "./links.js";
import { Python, Stopped } from "./python.js";
import { WORDS } from "./words.js";

/** `text` is editable. The file is `before`, then `text` indented by `indent` columns, then `after`.
 * In an `experiment` of the book it is one function of a core. `broken` is the suggested edit.
 * @typedef {{file: string, before: string, text: string, after: string, indent: number,
 *   model: string, models: string[], also?: string[], exercise?: object, known_bugs?: object[],
 *   experiment?: {scenario: string, function: string}, broken?: string,
 *   effort?: number, is_lab?: boolean}} Source */

/** The `Answer` of python/page_checker.py.
 * @typedef {{status: string, headline?: string, bounds?: string, report: string, warnings?: string,
 *   printed?: string, diagnostics?: import("../bundled/editor.js").Diagnostic[], trace?: object,
 *   models?: string[], model?: string, pages?: string[], violated?: [string, number],
 *   mark?: {is_solved: boolean, kind: string, names: string[]},
 *   tried?: Part[], left?: Part[], command?: string, can_search_on?: boolean}} Answer */
/** @typedef {[stage: string, name: string]} Part */

/** After so long without a sign of progress, the page says that the code may be in a loop. */
const SILENCE_MS = 30_000;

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

/** @param {string} text */
const withCode = (text) => text.split("`").map((part, i) => (i % 2 ? element("code", {}, part) : part));

/** @param {string} title @param {Part[]} parts */
const listOfParts = (title, parts) => parts.length === 0 ? [] : [
  element("p", {}, title),
  element("ul", {}, ...parts.map(([stage, name]) => element("li", {}, ...withCode(WORDS.parts[stage]?.(name) ?? name)))),
];

/** @type {Edit | undefined} All editors of a page share one worker, so one check runs at a time. */
let running;
let isWarm = false, failedImports = 0;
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
  restoreButton = button(WORDS.restore, () => this.replaceText(this.replaced[0] ?? this.text, true));
  /** The page without its language, and which of its editors this is. */
  place = location.pathname.slice(new URL("../..", import.meta.url).pathname.length).replace(/(^|\/)$/, "$1index").replace(/\.html$/, "")
    + `#${[...document.querySelectorAll(this.localName)].indexOf(this)}`;
  silence = 0;

  connectedCallback() {
    this.classList.add("bp-edit");
    const { broken } = this.source;
    if (broken !== undefined) this.bar.append(button(WORDS.makeEdit, () => this.checkText(broken)));
    this.bar.append(button(WORDS.reset, () => this.replaceText(this.source.text)), this.restoreButton,
      button(WORDS.download, () => this.download(), "aside"), ...this.createLinkButton());
    this.append(this.bar, this.status, this.result);
    this.showDraft();
    watchDrafts((key) => key === this.draftKey && this.showDraft());
    this.code.addEventListener("click", () => this.editAtSelection());
    // Sphinx takes "/" for its search field, unless a form field has the focus.
    this.code.addEventListener("keydown", (event) => event.stopPropagation());
  }

  /** A function of a core is no file for the playground. @returns {HTMLElement[]} */
  createLinkButton() {
    const open = async () => window.open(await this.linkFrom("../../playground.html"), "_blank", "noopener");
    return this.source.experiment ? [] : [button(WORDS.open, open)];
  }

  /** Return the address of a page, with the whole file in it. @param {string} page */
  async linkFrom(page) {
    const { model, file } = this.source;
    return new URL(page + (await encodeFragment({ source: this.fileText, model, file })), import.meta.url).href;
  }

  download() {
    const href = URL.createObjectURL(new Blob([this.fileText], { type: "text/x-python" }));
    element("a", { href, download: this.source.file }).click();
    URL.revokeObjectURL(href);
  }

  /** @param {string} text */
  say(text, kind = "") {
    this.status.textContent = text;
    this.status.dataset.kind = kind;
    clearTimeout(this.silence);
    if (running === this) this.silence = setTimeout(() => this.status.append(` ${WORDS.silent}`), SILENCE_MS);
  }

  // --------------------------------------------------------------------------------- drafts
  get draftKey() {
    return this.place;
  }

  /** The reader's texts that a button has replaced, the latest first. @returns {string[]} */
  get replaced() {
    return JSON.parse(readDraft(`earlier/${this.draftKey}`) ?? "[]");
  }

  set replaced(texts) {
    writeDraft(`earlier/${this.draftKey}`, texts.length ? JSON.stringify(texts) : null);
    this.restoreButton.hidden = !texts.length;
  }

  /** Show the text that the reader has left here, or else that of `source`. */
  showDraft() {
    const draft = readDraft(this.draftKey);
    this.setText(draft ?? this.source.text);
    this.restoreButton.hidden = !this.replaced.length;
    this.say(draft === null ? WORDS.invitation : WORDS.restored);
    this.markOutdated();
    if (draft !== null) this.openEditor();
  }

  saveDraft() {
    writeDraft(this.draftKey, this.text === this.source.text ? null : this.text);
  }

  /** Put in a text, and let the reader get back the one that it replaces. Restoring again and again
   * goes round all of them. @param {string} text */
  async replaceText(text, isRestoring = false) {
    await this.openEditor();
    if (!this.editor) return;
    this.abandonCheck();
    const isOwn = ![text, this.source.text, this.source.broken].includes(this.text);
    const own = isOwn ? [this.text] : [], others = this.replaced.filter((x) => x !== text && x !== this.text);
    this.replaced = isRestoring ? [...others, ...own] : [...own, ...others];
    this.setText(text);
    this.saveDraft();
    this.showResult();
    this.say(WORDS.invitation);
  }

  // -------------------------------------------------------------------------------- editing
  get text() {
    return this.editor?.text ?? readDraft(this.draftKey) ?? this.source.text;
  }

  /** The whole file, with the reader's text in its place. */
  get fileText() {
    const { before, after, indent } = this.source;
    return before + this.text.replace(/^(?=.)/gm, " ".repeat(indent)) + after;
  }

  /** @param {string} text */
  setText(text) {
    this.isReplacing = true;
    if (this.editor && this.editor.text !== text) this.editor.text = text;
    this.isReplacing = false;
  }

  /** Replace the code block by the editor, which is downloaded only now. */
  openEditor() {
    // A browser remembers that an import has failed, so the next attempt needs another address.
    const load = () => import(`./editor.js${failedImports ? `?${failedImports}` : ""}`);
    return (this.opening ??= load().then((/** @type {typeof import("../bundled/editor.js")} */ { Editor }) => {
      const { before, indent } = this.source;
      this.code.replaceChildren();
      this.editor = new Editor({
        parent: this.code, text: this.text, indent, label: WORDS.code, firstLine: before.split("\n").length,
        onChange: () => this.isReplacing || this.noteChange(),
        onCheck: () => this.check(),
      });
      this.editButton.remove();
    }, () => {
      failedImports += 1;
      this.opening = undefined;
      this.say(WORDS.notLoaded, "error");
    }));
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
    this.saveDraft();
    if (!isWarm && !running) python.call("page_checker.warm_up").catch(() => {}); // Check reports it
    isWarm = true;
    this.markOutdated();
  }

  markOutdated() {
    if (running === this || !this.result.hasChildNodes()) return;
    this.result.classList.add("outdated");
    this.say(WORDS.changed);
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
    await this.replaceText(text);
    if (this.editor) await this.check();
  }

  async check(searches_on = false) {
    if (running === this) return;
    running?.abandonCheck();
    const { file, model, also, exercise, known_bugs, before, after, experiment, effort } = this.source, source = this.fileText;
    const editable = [before, source.slice(0, -after.length)].map((text) => text.split("\n").length);
    this.setRunning(true);
    this.result.classList.add("outdated");
    this.say(WORDS.checking);
    isWarm = true;
    try {
      const [name, request] = experiment
        ? ["book_checker.check_edit", { source, ...experiment }]
        : ["page_checker.check_source", { source, file, model, also, exercise, known_bugs, editable, effort, searches_on }];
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
    const { status, headline, bounds, report, warnings, printed, diagnostics, trace, mark, violated } = answer;
    const parts = [];
    if (mark) {
      const said = `${mark.is_solved ? WORDS.solved : WORDS.unsolved} ${WORDS.marks[mark.kind]?.(mark.names.join(", ")) ?? ""}`;
      parts.push(element("p", { className: mark.is_solved ? "mark solved" : "mark" }, said));
    }
    if (answer.command && status !== "holds") parts.push(this.createAccount(answer));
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
    this.say(WORDS.verdict(status, headline, violated), status);
    if (bounds) this.status.append(element("span", {}, WORDS.bounds(bounds)));
    this.editor?.showDiagnostics(isCurrent ? diagnostics ?? [] : []);
  }

  /** Say what a check without a bug has covered, and how to do more. @param {Answer} answer */
  createAccount({ tried = [], left = [], command = "", can_search_on }) {
    const more = can_search_on ? [button(WORDS.searchOn, () => this.check(true))] : [];
    return element("div", { className: "account" },
      ...listOfParts(WORDS.tried, tried), ...listOfParts(WORDS.left, left),
      element("p", {}, WORDS.inTerminal, element("code", {}, command)),
      element("div", { className: "controls" }, ...more));
  }

  /** While there is a result, the style sheet hides a recorded run below. @param {Node[]} parts */
  showResult(...parts) {
    this.result.replaceChildren(...parts);
    this.result.classList.remove("outdated");
    this.classList.toggle("has-result", parts.length > 0);
  }
}

customElements.define("ballotproof-edit", Edit);
