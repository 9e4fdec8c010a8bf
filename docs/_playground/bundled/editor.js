// A CodeMirror editor for Python. Its tokens have the classes of Pygments, so that it takes the
// colours of the manual's code blocks, light and dark.

import { defaultKeymap, history, historyKeymap, indentWithTab, isolateHistory } from "@codemirror/commands";
import { pythonLanguage } from "@codemirror/lang-python";
import { HighlightStyle, bracketMatching, indentOnInput, indentUnit, syntaxHighlighting } from "@codemirror/language";
import { setDiagnostics } from "@codemirror/lint";
import { Decoration, EditorView, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";

const PYGMENTS = HighlightStyle.define([
  { tag: [tags.keyword, tags.bool, tags.null], class: "k" },
  { tag: tags.string, class: "s" },
  { tag: tags.comment, class: "c1" },
  { tag: tags.number, class: "mi" },
  { tag: tags.meta, class: "nd" },
  { tag: tags.function(tags.definition(tags.variableName)), class: "nf" },
  { tag: tags.definition(tags.className), class: "nc" },
]);

/** The rest of a wrapped line starts to the right of its statement. */
const HANGING_INDENT = EditorView.decorations.compute(["doc"], ({ doc }) =>
  Decoration.set(Array.from({ length: doc.lines }, (_, i) => {
    const { from, text } = doc.line(i + 1), columns = text.search(/\S|$/) + 2;
    const style = `padding-left: calc(6px + ${columns}ch); text-indent: -${columns}ch`;
    return Decoration.line({ attributes: { style } }).range(from);
  })));

/** An error or warning. Lines are those of the whole file, from 1; columns count from 0.
 * @typedef {{severity: "error" | "warning", message: string,
 *   line: number, column: number, end_line: number, end_column: number}} Diagnostic */

export class Editor {
  /** @param {{parent: Element, text: string, label: string, firstLine: number, indent: number,
   *   onChange(): void, onCheck(): void}} options The text begins at `firstLine` of its file, and
   *   is indented there by `indent` columns. */
  constructor({ parent, text, label, firstLine, indent, onChange, onCheck }) {
    this.firstLine = firstLine;
    this.indent = indent;
    const check = { key: "Mod-Enter", run: () => (onCheck(), true) };
    const extensions = [
      lineNumbers({ formatNumber: (line) => String(line + firstLine - 1) }),
      history(),
      pythonLanguage,
      indentUnit.of("    "),
      indentOnInput(),
      bracketMatching(),
      syntaxHighlighting(PYGMENTS),
      keymap.of([check, indentWithTab, ...defaultKeymap, ...historyKeymap]),
      EditorView.lineWrapping,
      HANGING_INDENT,
      EditorView.contentAttributes.of({ "aria-label": label, tabindex: "0" }),
      EditorView.updateListener.of((update) => update.docChanged && onChange()),
    ];
    this.view = new EditorView({ parent, doc: text, extensions });
  }

  get text() {
    return this.view.state.doc.toString();
  }

  /** Replace the whole text, in one step that can be undone. */
  set text(insert) {
    const changes = { from: 0, to: this.view.state.doc.length, insert };
    const annotations = isolateHistory.of("full");
    this.view.dispatch({ changes, annotations, selection: { anchor: 0 }, scrollIntoView: true });
    this.showDiagnostics([]);
  }

  /** Take the focus, with the cursor after this many characters. @param {number} offset */
  focus(offset) {
    const anchor = Math.min(offset, this.view.state.doc.length);
    this.view.dispatch({ selection: { anchor }, scrollIntoView: true });
    this.view.focus();
  }

  /** Underline those diagnostics that are in the text, and scroll to the first error.
   * @param {Diagnostic[]} diagnostics */
  showDiagnostics(diagnostics) {
    const { doc } = this.view.state, lastLine = this.firstLine + doc.lines - 1;
    /** @param {number} line @param {number} column */
    const offsetOf = (line, column) => {
      const { from, text } = doc.line(Math.min(line, lastLine) - this.firstLine + 1);
      return from + [...text].slice(0, Math.max(0, column - this.indent)).join("").length;
    };
    const marks = diagnostics
      .filter(({ line }) => this.firstLine <= line && line <= lastLine)
      .map(({ severity, message, line, column, end_line, end_column }) => {
        const from = offsetOf(line, column);
        return { severity, message, from, to: Math.max(from, offsetOf(end_line, end_column)) };
      });
    const error = marks.find(({ severity }) => severity === "error");
    const scroll = error ? { effects: EditorView.scrollIntoView(error.from, { yMargin: 60 }) } : {};
    this.view.dispatch(setDiagnostics(this.view.state, marks), scroll);
  }
}
