"""Joining the browser's scripts and style sheets into one module."""

import base64
import re
import zlib
from pathlib import Path

import pytest

from raft_lab.view.assets import Script, bundle, entry_of
from raft_lab.view.bundler.sources import CannotBundle
from raft_lab.view.bundler.styles import joined_styles, scoped_styles

pytestmark = pytest.mark.slow

IMPORT_A = 'import { a } from "./a.js";\n'
REFUSED_SCRIPTS = {
    'import { b as c } from "./b.js";': "write each import as",
    'import { b } from "./b.js"; // why': "write each import as",
    'import * as all from "./b.js";': "write each import as",
    'import b from "./b.js";': "write each import as",
    'import "./b.js";': "write each import as",
    'import { b } from "library";': "write each import as",
    'import { b } from "./gone.js";': "there is no file ./gone.js",
    'import { second } from "./b.js";': "./b.js has no `export` of its own for `second`",
    'import { main } from "./main.js";': "these files import each other: main.js -> a.js -> main.js",
    "export { a as c };": "write `export` only before",
    "export let c = 1;": "write `export` only before",
    "export const { c } = {};": "write `export` only before",
    'export * from "./b.js";': "write `export` only before",
    "export default class C {}": "write `export` only before",
    "let c; export const d = 1;": "begin a new line",
    'const load = () => import("./b.js");': "a bundle has no files beside it",
    "const here = import.meta.url;": "a bundle has no address",
    "const c = await a;": "only the entry can use `await`",
}
REFUSED_STYLES = {
    "@font-face { font-family: Own; }": "this at-rule cannot be nested",
    "@property --turn { inherits: false; }": "this at-rule cannot be nested",
    "@media print { @keyframes turn {} }": "write `@keyframes` outside",
    '@import "./other.css" print;': "write each import as",
    '@import "./main.css";': "these files import each other",
    ".a { background: url(floor.png); }": "a bundle has no files beside it",
    ":root { color: red; }": "a widget's rules apply only inside it",
    ".a, body { color: red; }": "a widget's rules apply only inside it",
    ".a { color: red; } }": "this brace closes nothing",
    ".a { color: red;": "this brace is never closed",
}


def written(path: Path, text: str) -> Path:
    path.write_text(text, encoding="utf-8")
    return path


def test_each_script_has_its_own_scope(tmp_path, blank_page):
    written(tmp_path / "b.js", "export const SIZE = 1;\nexport const Math = 10;\nexport default {};")
    written(tmp_path / "a.js", 'import {\n  Math,\n  SIZE,\n} from "./b.js";\nexport const a = SIZE + Math; // end')
    main = written(tmp_path / "main.js", f"{IMPORT_A}const SIZE = Math.abs(-2);\n")
    assert blank_page.evaluate(f"() => {{ {bundle(main)} return [a, SIZE]; }}") == [11, 2]


@pytest.mark.parametrize(("line", "reason"), REFUSED_SCRIPTS.items())
def test_a_script_that_would_break_is_refused_with_its_line(tmp_path, line, reason):
    written(tmp_path / "b.js", "export const b = 1, second = 2;\n")
    written(tmp_path / "a.js", f"/**\n * A comment.\n */\nexport const a = 1;\n{line}\n")
    with pytest.raises(CannotBundle, match=re.escape(f"a.js:5: {reason}")):
        bundle(written(tmp_path / "main.js", IMPORT_A))


@pytest.mark.parametrize(("line", "reason"), REFUSED_STYLES.items())
def test_a_rule_that_would_be_lost_is_refused_with_its_line(tmp_path, line, reason):
    with pytest.raises(CannotBundle, match=re.escape(f"main.css:3: {reason}")):
        scoped_styles(written(tmp_path / "main.css", f"/* A\n comment */\n{line}\n"))


def test_a_packed_script_names_its_entry_and_has_no_jsdoc(tmp_path):
    code = 'const a = /** @type {import("./a.js").A} */ (1);\n/** @type {number} */ const b = 2;'
    entry = str(written(tmp_path / "main.js", f"/** One line. */\n{code}\n  /**\n   * Several lines.\n   */\n"))
    script = str(Script(entry))
    [packed] = re.findall(r'const packed = "(.*)";', script)
    assert zlib.decompress(base64.b64decode(packed)).decode().strip() == "const a = (1);\nconst b = 2;"
    assert (entry_of(script), entry_of(code)) == (entry, "")


def test_a_comment_after_code_is_left_out_unless_it_may_be_text(tmp_path):
    kept = ['a = "b; // c";', "a = 'b\"; // c';", "a = `b; // c`;", "/* a; // b */", 'a = "https://b";']
    script = written(tmp_path / "main.js", "\n".join(["if (a) { // it's b", "f(a, // b", "c); // d", "}", *kept]))
    assert bundle(script).splitlines() == ["if (a) {", "f(a,", "c);", "}", *kept]


def test_styles_lose_only_the_spaces_that_mean_nothing(tmp_path):
    written(tmp_path / "a.css", '.a :hover,\n.b {\n  content: "a,  /* b */ ; }"; /* it\'s */\n}\n')
    main = written(tmp_path / "main.css", '@import "./a.css";\n@import "./a.css";\n.c {\n  top: calc(1px + 2%);\n}\n')
    assert joined_styles(main) == '.a :hover,.b{content:"a,  /* b */ ; }"}.c{top:calc(1px + 2%)}'


def test_keyframes_stay_outside_the_scope_and_get_names_of_their_own(tmp_path):
    sheet = written(tmp_path / "main.css", "@keyframes turn {\n  to { top: 0; }\n}\n.turn { animation: turn 1s; }\n")
    scope, rules = scoped_styles(sheet)
    turn = scope.replace("rl-styles", "turn")
    assert rules == f":where(.{scope}){{.turn{{animation:{turn} 1s}}}}@keyframes {turn}{{to{{top:0}}}}"


def test_a_template_literal_keeps_its_indentation(tmp_path: Path) -> None:
    literal = "`\nfor seat in seats:\n    sell(seat)\n`"
    script = tmp_path / "main.js"
    script.write_text(f"function python() {{\n  return {literal};\n}}\n", encoding="utf-8")
    assert f"{{\nreturn {literal};" in bundle(script)
