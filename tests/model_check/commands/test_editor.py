"""A session with the language server in its own process, through the client of pygls."""

import asyncio
import inspect
import sys

from ballotproof.examples import lease

TEXT = inspect.getsource(lease) + "print('no part of the protocol')\n"
TYPO = "        𠮷 = 6; require(self.nwo < 𠮷)"  # the name takes two units of UTF-16


async def session(file):
    from lsprotocol import types as lsp  # noqa: PLC0415  # slow to import
    from pygls.lsp.client import LanguageClient  # noqa: PLC0415  # likewise

    client, marks, messages = LanguageClient("test", "1"), [], []
    uri, document = file.as_uri(), lsp.TextDocumentIdentifier(file.as_uri())

    @client.feature(lsp.TEXT_DOCUMENT_PUBLISH_DIAGNOSTICS)
    def published(params):
        marks[:] = params.diagnostics

    @client.feature(lsp.WINDOW_SHOW_MESSAGE)
    def shown(params):
        messages.append(params.message)

    async def lens():
        (one,) = await client.text_document_code_lens_async(lsp.CodeLensParams(document))
        return one

    async def click(one):
        params = lsp.ExecuteCommandParams(one.command.command, one.command.arguments)
        await client.workspace_execute_command_async(params)

    await client.start_io(sys.executable, "-m", "ballotproof", "lsp")
    try:
        root = file.parent.as_uri()
        await client.initialize_async(lsp.InitializeParams(lsp.ClientCapabilities(), root_uri=root))
        client.initialized(lsp.InitializedParams())
        item = lsp.TextDocumentItem(uri, "python", 1, TEXT)
        client.text_document_did_open(lsp.DidOpenTextDocumentParams(item))
        first, lines = await lens(), TEXT.splitlines()
        assert (first.command.title, marks) == ("check this model", [])
        assert lines[first.range.start.line].startswith("MODELS")

        await click(first)
        assert (await lens()).command.title == "✗ two clients: one_holder violated in 4 steps"
        start, end = marks[0].range.start, marks[0].range.end
        assert lines[start.line][start.character : end.character] == "one_holder"
        step = marks[0].related_information[3]
        assert step.message == "4  grant(c2)"
        assert "def grant" in lines[step.location.range.start.line]

        edited = TEXT.replace("        self.now += 1", TYPO)
        change = [lsp.TextDocumentContentChangeWholeDocument(edited)]
        versioned = lsp.VersionedTextDocumentIdentifier(2, uri)
        client.text_document_did_change(lsp.DidChangeTextDocumentParams(versioned, change))
        await click(first)
        assert ((await lens()).command.title, marks) == ("check this model", [])
        assert messages[0].startswith("Save mine.py first")

        file.write_text(edited, encoding="utf-8")
        client.text_document_did_save(lsp.DidSaveTextDocumentParams(document))
        await lens()
        (mark,) = marks
        assert "nwo" in mark.message
        assert mark.range.start.character == TYPO.index("self.nwo") + 1
    finally:
        await client.shutdown_async(None)
        client.exit(None)
        await client.stop()


def test_open_check_edit_save(tmp_path):
    file = tmp_path / "my specs" / "mine.py"
    file.parent.mkdir()
    file.write_text(TEXT, encoding="utf-8")
    asyncio.run(session(file))
