// A button that copies a block of code or commands, without prompts and output.

addEventListener("DOMContentLoaded", () => {
  if (!navigator.clipboard) return; // it needs HTTPS or a local address
  const [copy, copied] = document.documentElement.lang.startsWith("zh") ? ["复制", "已复制"] : ["Copy", "Copied"];
  const blocks = ".highlight-sh, .highlight-console, .highlight-python, .highlight-toml, .highlight-yaml";
  for (const block of document.querySelectorAll(blocks)) {
    if (block.closest("ballotproof-edit, ballotproof-playground, .sides, .lemma, .api-members")) continue;
    const button = Object.assign(document.createElement("button"), { type: "button", className: "copy", textContent: copy });
    button.onclick = async () => {
      const code = block.querySelector("pre").cloneNode(true);
      code.querySelectorAll(".gp, .go").forEach((part) => part.remove());
      await navigator.clipboard.writeText(code.textContent.trim());
      button.textContent = copied;
      setTimeout(() => (button.textContent = copy), 1500);
    };
    block.append(button);
  }
});
