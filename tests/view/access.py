"""Check accessibility with axe."""

from browser.driver import Axe, Page

_VIOLATIONS = """async (context) => {
  const withoutPixels = document.adoptedStyleSheets.splice(0); // axe needs the real colours
  const { violations } = await window.modules.axe.run(context, { resultTypes: ["violations"] });
  document.adoptedStyleSheets = withoutPixels;
  return violations.flatMap(({ impact, id, nodes }) => nodes.map(({ html }) => [impact, id, html.slice(0, 160)]));
}"""


def violations(page: Page, context: str = ".raft-lab") -> list[list[str]]:
    """Return the impact, the rule and the element of each violation inside the elements with this selector."""
    if not page.evaluate("'axe' in (window.modules ??= {})"):  # to load it takes longer than to run it
        page.evaluate(Axe().axe_script)
        page.evaluate("void (window.modules.axe = axe)")
    return page.evaluate(_VIOLATIONS, context)


def serious_violations(page: Page, context: str = ".raft-lab") -> list[list[str]]:
    return [found for found in violations(page, context) if found[0] in ("serious", "critical")]
