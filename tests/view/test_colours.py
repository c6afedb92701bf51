"""The colours of the theme: text is readable, everyone can tell terms apart, and Python draws in the same colours."""

from __future__ import annotations

import itertools
import math

import pytest

from raft_lab.view import palette
from raft_lab.view.assets import STATIC
from view import sample_tapes
from view.lab_page import DARK, LIGHT, LabPage

pytestmark = pytest.mark.slow

Colour = tuple[float, ...]
Matrix = tuple[tuple[float, float, float], ...]

# Machado, Oliveira, Fernandes (2009): how colours look to people who lack one kind of cone, severity 1.0.
EYES: dict[str, Matrix] = {
    "all cones": ((1, 0, 0), (0, 1, 0), (0, 0, 1)),
    "protan": ((0.152286, 1.052583, -0.204868), (0.114503, 0.786281, 0.099216), (-0.003882, -0.048116, 1.051998)),
    "deutan": ((0.367322, 0.860646, -0.227968), (0.280085, 0.672501, 0.047413), (-0.011820, 0.042940, 0.968881)),
    "tritan": ((1.255528, -0.076749, -0.178779), (-0.078411, 0.930809, 0.147602), (0.004733, 0.691367, 0.303900)),
}
TO_XYZ: Matrix = (
    (0.4124564, 0.3575761, 0.1804375),
    (0.2126729, 0.7151522, 0.0721750),
    (0.0193339, 0.1191920, 0.9503041),
)
WHITE = (0.95047, 1.0, 1.08883)

THEME = (STATIC / "frame" / "theme.css").read_text(encoding="utf-8")
PAPERS = {
    "light": ("light", "#fff"),
    "dark": ("dark", "#212121"),
    "black": ("dark", "#111"),
}  # JupyterLab has all three
HUES = ("0", "1", "2", "3", "4", "5", "6", "7")
TEXT_CONTRAST = 4.5  # level AA of WCAG 2
LINE_CONTRAST = 3.0
CLEAR_DIFFERENCE = 10  # in CIEDE2000, where 1 is just noticeable


def times(matrix: Matrix, colour: Colour) -> Colour:
    return tuple(sum(a * b for a, b in zip(row, colour, strict=True)) for row in matrix)


def linear(colour: Colour) -> Colour:
    return tuple(v / 12.92 if v <= 0.04045 else ((v + 0.055) / 1.055) ** 2.4 for v in colour)


def lab_of(colour: Colour, eye: str) -> Colour:
    """Convert an sRGB colour (0 to 1) to CIELAB, as seen with this kind of colour vision."""
    seen = tuple(min(1.0, max(0.0, v)) for v in times(EYES[eye], linear(colour)))
    x, y, z = (
        math.cbrt(v) if v > 216 / 24389 else (24389 / 27 * v + 16) / 116
        for v in (part / white for part, white in zip(times(TO_XYZ, seen), WHITE, strict=True))
    )
    return (116 * y - 16, 500 * (x - y), 200 * (y - z))


def ciede2000(one: Colour, two: Colour) -> float:
    """Return the difference of two colours in CIELAB (Sharma, Wu, Dalal 2005)."""
    (l1, a1, b1), (l2, a2, b2) = one, two
    mean = (math.hypot(a1, b1) + math.hypot(a2, b2)) / 2
    g = 0.5 * (1 - math.sqrt(mean**7 / (mean**7 + 25**7)))
    a1, a2 = a1 * (1 + g), a2 * (1 + g)
    c1, c2 = math.hypot(a1, b1), math.hypot(a2, b2)
    h1, h2 = (math.degrees(math.atan2(b, a)) % 360 for a, b in ((a1, b1), (a2, b2)))
    turn = 0.0 if c1 * c2 == 0 else (h2 - h1 + 180) % 360 - 180
    dh = 2 * math.sqrt(c1 * c2) * math.sin(math.radians(turn / 2))
    lm, cm = (l1 + l2) / 2, (c1 + c2) / 2
    hm = h1 + h2 if c1 * c2 == 0 else (h1 + turn / 2) % 360
    t = (
        1
        - 0.17 * math.cos(math.radians(hm - 30))
        + 0.24 * math.cos(math.radians(2 * hm))
        + 0.32 * math.cos(math.radians(3 * hm + 6))
        - 0.20 * math.cos(math.radians(4 * hm - 63))
    )
    rotation = (
        -2 * math.sqrt(cm**7 / (cm**7 + 25**7)) * math.sin(math.radians(60 * math.exp(-(((hm - 275) / 25) ** 2))))
    )
    sl = 1 + 0.015 * (lm - 50) ** 2 / math.sqrt(20 + (lm - 50) ** 2)
    dl, dc, dh = (l2 - l1) / sl, (c2 - c1) / (1 + 0.045 * cm), dh / (1 + 0.015 * cm * t)
    return math.sqrt(dl**2 + dc**2 + dh**2 + rotation * dc * dh)


def luminance(colour: Colour) -> float:
    return sum(a * b for a, b in zip(TO_XYZ[1], linear(colour), strict=True))


def contrast(one: Colour, two: Colour) -> float:
    """Return the contrast ratio of WCAG 2."""
    low, high = sorted((luminance(one), luminance(two)))
    return (high + 0.05) / (low + 0.05)


def smallest_difference(one: Colour, two: Colour) -> float:
    """Return how different two colours look to the eye that tells them apart worst."""
    return min(ciede2000(lab_of(one, eye), lab_of(two, eye)) for eye in EYES)


READ = """([variable, hue]) => {
  const probe = document.querySelector("#probe");
  probe.dataset.hue = hue;
  probe.style.color = `var(--rl-${variable}, transparent)`;
  const pen = document.createElement("canvas").getContext("2d");
  pen.fillStyle = getComputedStyle(probe).color;
  pen.fillRect(0, 0, 1, 1);
  return [...pen.getImageData(0, 0, 1, 1).data];
}"""


class Theme:
    """The style sheet `theme.css` on a page of one colour."""

    def __init__(self, lab: LabPage, paper_name: str) -> None:
        theme, paper = PAPERS[paper_name]
        self.page = lab.page
        self.page.set_content(
            f"<style>{THEME} :root {{ --jp-layout-color1: {paper}; }}</style>"
            f'<div class="raft-lab" data-theme="{theme}"><div id="probe"></div></div>'
        )

    def colour(self, variable: str, hue: str = "none") -> Colour:
        *channels, opacity = self.page.evaluate(READ, [variable, hue])
        assert opacity == 255, f"--rl-{variable} is missing or transparent"
        return tuple(channel / 255 for channel in channels)

    def faint(self, inks: list[str], grounds: list[str], hue: str = "none", least: float = TEXT_CONTRAST) -> list[str]:
        """Return the pairs of an ink and a ground that have too little contrast."""
        pairs = itertools.product(inks, grounds)
        ratios = {(ink, ground): contrast(self.colour(ink, hue), self.colour(ground, hue)) for ink, ground in pairs}
        return [f"{ink} on {ground} ({hue}): {ratio:.2f}" for (ink, ground), ratio in ratios.items() if ratio < least]


@pytest.fixture(params=PAPERS)
def theme(request: pytest.FixtureRequest, lab: LabPage) -> Theme:
    return Theme(lab, request.param)


def test_the_formula_gives_the_published_differences() -> None:
    pairs = [((50, 2.6772, -79.7751), (50, 0, -82.7485)), ((50, 2.5, 0), (73, 25, -18)), ((50, 2.5, 0), (58, 24, 15))]
    assert [round(ciede2000(one, two), 4) for one, two in pairs] == [2.0425, 27.1492, 19.4535]


def test_text_is_readable_on_every_ground(theme: Theme) -> None:
    grounds = ["paper", "card", "wash", "off", "floor", "alarm-wash", "alarm-ground"]
    assert theme.faint(["ink", "soft", "accent", "alarm-ink"], grounds) == []


def test_text_is_readable_in_the_colours_of_every_term(theme: Theme) -> None:
    for hue in (*HUES, "none"):
        assert theme.faint(["on-hue"], ["hue"], hue) == []
        assert theme.faint(["ink", "soft", "accent", "alarm-ink"], ["tint"], hue) == []


def test_text_is_readable_on_a_stamp_and_on_a_ticket(theme: Theme) -> None:
    assert contrast((1, 1, 1), theme.colour("alarm")) >= TEXT_CONTRAST
    assert theme.faint(["pen"], ["ticket"]) == []


def test_cards_and_links_stand_out_from_the_floor(theme: Theme) -> None:
    assert theme.faint(["edge", "wire"], ["paper", "floor"], least=LINE_CONTRAST) == []


def test_every_eye_can_tell_neighbouring_terms_apart(theme: Theme) -> None:
    neighbours = itertools.pairwise(("none", *HUES, HUES[0]))  # the terms 0 to 9
    differences = {
        (one, two): smallest_difference(theme.colour("hue", one), theme.colour("hue", two)) for one, two in neighbours
    }
    assert {pair: difference for pair, difference in differences.items() if difference < CLEAR_DIFFERENCE} == {}


def test_no_term_looks_like_a_broken_promise(theme: Theme) -> None:
    for hue in HUES:
        assert smallest_difference(theme.colour("hue", hue), theme.colour("alarm")) > CLEAR_DIFFERENCE, hue


def test_python_has_the_colours_and_fonts_of_the_light_theme(lab: LabPage) -> None:
    theme = Theme(lab, "light")

    def assert_same(code: str, variable: str, hue: str = "none") -> None:
        channels = [channel / 255 for channel in bytes.fromhex(code.removeprefix("#"))]
        assert channels == pytest.approx(theme.colour(variable, hue), abs=1.5 / 255), (variable, hue)

    for name, value in vars(palette).items():
        variable = name.lower().replace("_", "-")
        if name.endswith("FONT"):
            assert f"--rl-{variable}: {value};" in THEME
        elif name.isupper() and isinstance(value, str):
            assert_same(value, variable)
    for term, hue in enumerate(("none", *HUES, *HUES)):
        for code, variable in zip(palette.hue_of(term), ("hue", "on-hue", "tint"), strict=True):
            assert_same(code, variable, hue)


def test_a_theme_that_changes_is_followed_at_once(lab: LabPage) -> None:
    lab.show(sample_tapes.elected(), css=LIGHT)
    assert lab.page.get_attribute(".raft-lab", "data-theme") == "light"
    lab.page.add_style_tag(content=DARK)
    lab.page.wait_for_selector('.raft-lab[data-theme="dark"]')


def test_a_lab_that_was_out_of_view_catches_up_with_the_theme(lab: LabPage) -> None:
    """JupyterLab lets the browser skip the cells that are far away, so their colours have no transition."""
    far_away = "body { padding-top: 5000px } .raft-lab { transition: none !important }"
    lab.show(sample_tapes.elected(), css=LIGHT + far_away)
    lab.page.wait_for_selector('.raft-lab[data-settled][data-theme="light"]')
    lab.page.add_style_tag(content=DARK)

    lab.page.locator(".raft-lab").scroll_into_view_if_needed()

    lab.page.wait_for_selector('.raft-lab[data-theme="dark"]')


def test_the_colours_of_the_system_are_followed_where_no_theme_sets_others(lab_apart: LabPage) -> None:
    lab_apart.show(sample_tapes.elected(), css=":root{color-scheme: light dark}")
    for scheme in ("dark", "light"):
        lab_apart.page.emulate_media(color_scheme=scheme)
        lab_apart.page.wait_for_selector(f'.raft-lab[data-theme="{scheme}"]')


def test_a_lab_that_is_put_on_the_page_later_has_its_colours(lab: LabPage) -> None:
    lab.show(sample_tapes.elected(), css=DARK)
    lab.page.evaluate("""async () => { const el = document.createElement("div"); el.id = "late";
      await module.default.render({ model, el }); document.body.append(el); }""")
    lab.page.wait_for_selector('#late .raft-lab[data-theme="dark"]')
