// <ballotproof-playground>: an editor for a whole file, with examples, models and links to share.

import { Edit, button, element, stopPython } from "./edit.js";
import { decodeFragment, encodeFragment } from "./links.js";
import { WORDS } from "./words.js";

class Playground extends Edit {
  /** Its options are in the page, as the build wrote them. */
  examples = /** @type {HTMLSelectElement} */ (this.querySelector("select"));
  models = document.createElement("select");
  linked = element("option", { value: "", disabled: true }, WORDS.linkedCode);
  draftKey = `ballotproof/${this.source.file}`;

  connectedCallback() {
    super.connectedCallback();
    this.examples.hidden = false;
    this.models.onchange = () => this.chooseModel();
    this.examples.onchange = () => this.loadExample();
    const { is_lab } = this.source;
    this.classList.toggle("lab", Boolean(is_lab));
    const example = element("label", {}, WORDS.example), model = element("label", {}, is_lab ? WORDS.stage : WORDS.model);
    example.append(this.examples);
    model.append(this.models);
    this.prepend(element("div", { className: "controls" }, ...(is_lab ? [] : [example]), model));
    this.listModels();
    addEventListener("hashchange", () => this.followLink());
    if (is_lab && !location.hash.startsWith("#code=")) this.restoreDraft();
    else this.followLink();
  }

  /** A solution to the lab takes hours, so it outlives the page, where the browser allows that. */
  async restoreDraft() {
    let draft = null;
    try {
      draft = localStorage.getItem(this.draftKey);
    } catch {}
    if (draft === null) return;
    await this.openEditor();
    if (this.editor) this.editor.text = draft;
  }

  noteChange() {
    super.noteChange();
    if (!this.source.is_lab || !this.editor) return;
    if (this.linked.parentNode) return; // code from a link must not replace the reader's own
    if (location.hash.startsWith("#code=")) history.replaceState(null, "", location.pathname); // it is outdated
    try {
      localStorage.setItem(this.draftKey, this.editor.text);
    } catch {}
  }

  createOtherControls() {
    return [button(WORDS.share, () => this.share(), "aside"), button(WORDS.download, () => this.download())];
  }

  listModels() {
    const { models, model } = this.source;
    this.models.replaceChildren(...models.map((name) => new Option(name, name, false, name === model)));
    this.models.disabled = models.length === 0;
  }

  chooseModel() {
    this.source.model = this.models.value;
    this.markOutdated();
  }

  /** @param {import("./edit.js").Answer} answer @param {boolean} isCurrent */
  showAnswer(answer, isCurrent) {
    super.showAnswer(answer, isCurrent);
    if (isCurrent && answer.models && answer.model !== undefined) {
      Object.assign(this.source, { models: answer.models, model: answer.model });
      this.listModels();
    }
    this.status.scrollIntoView({ block: "nearest" });
  }

  /** Show another file, without running it. @param {Partial<import("./edit.js").Source>} source */
  async load(source) {
    await this.openEditor();
    this.abandonCheck();
    if (this.linked.parentNode) stopPython(); // linked code may have changed the checker
    Object.assign(this.source, source);
    this.reset();
    this.listModels();
  }

  async loadExample() {
    const name = this.examples.value;
    try {
      const example = await (await fetch(new URL(`examples/${name}.json`, import.meta.url))).json();
      if (name !== this.examples.value) return;
      await this.load(example);
    } catch {
      return this.say(WORDS.notLoaded, "error");
    }
    this.linked.remove();
    history.replaceState(null, "", location.pathname);
  }

  async followLink() {
    let shared;
    try {
      shared = await decodeFragment(location.hash);
    } catch {
      return this.say(WORDS.badLink, "error");
    }
    if (!shared) return;
    const { source: text, model } = shared;
    await this.load({ file: "protocol.py", text, model, models: model ? [model] : [] });
    if (!this.editor) return;
    this.examples.prepend(this.linked);
    this.linked.selected = true;
    this.say(WORDS.fromLink, "unknown");
  }

  async share() {
    history.replaceState(null, "", await encodeFragment({ source: this.fileText, model: this.source.model }));
    try {
      await navigator.clipboard.writeText(location.href);
      this.say(WORDS.copied);
    } catch {
      this.say(WORDS.notCopied);
    }
  }

  download() {
    const href = URL.createObjectURL(new Blob([this.fileText], { type: "text/x-python" }));
    element("a", { href, download: this.source.file }).click();
    URL.revokeObjectURL(href);
  }
}

customElements.define("ballotproof-playground", Playground);
