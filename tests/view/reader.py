"""Go through a widget as a thorough student does, who tries every position of a handle and both sides of a switch."""

import random
from collections.abc import Iterator

from view.gallery import Shown

_MOST_MOVES = 40
_MOST_POSITIONS = 30
_RANDOM_PRESSES = 16
_ONWARD = ".rl-main:not([data-quiet]), .rl-strip-choice"
_SIDES = ".rl-strip-controls button[aria-pressed]"
_HANDLE = ".pic-dragged input[type=range]"
_NO_MOVE = ".rl-more, .rl-back, .rl-full-screen, .rl-enlarge, [aria-pressed=true]"
_ANY_MOVE = f":is(button, [role=button]):not({_NO_MOVE})"
_SHOW_THE_ANSWER = """(root) => [...root.querySelectorAll("button")]
  .filter((button) => button.textContent.trim() === "Show the answer").map((button) => button.click())"""


def every_moment(shown: Shown) -> Iterator[str]:
    """Yield a name for each state that `Shown.moments` reaches, and then for those behind handles and buttons."""
    yield from shown.moments()
    if shown.root.get_attribute("data-step") is not None:  # a lab's main button never comes to an end
        return
    positions_seen, texts_seen = set(), set()
    for move in range(_MOST_MOVES):
        for side in range(_count(shown, _SIDES)):
            _press(shown, _SIDES, side)
            yield from _dragged(shown, f"press-{move}-side-{side}")
        if not _count(shown, _SIDES) and _positions(shown) not in positions_seen:
            positions_seen.add(_positions(shown))
            yield from _dragged(shown, f"press-{move}")
        if not _count(shown, _ONWARD) and shown.read(_SHOW_THE_ANSWER):
            shown.settle()
            yield f"press-{move}-answer"
        if not _count(shown, _ONWARD) or shown.text() in texts_seen:
            break
        texts_seen.add(shown.text())
        _press(shown, _ONWARD, 0)
        yield f"press-{move + 1}"
    if not any(positions_seen):
        yield from _pressed_at_random(shown)


def _pressed_at_random(shown: Shown) -> Iterator[str]:
    chance = random.Random(1)
    for number in range(_RANDOM_PRESSES):
        if count := _count(shown, _ANY_MOVE):
            _press(shown, _ANY_MOVE, chance.randrange(count))
            yield f"random-{number}"


def _dragged(shown: Shown, name: str) -> Iterator[str]:
    """Drag the handle from one end to the other, and put it back, because it may also lead through a story."""
    yield name
    if positions := _positions(shown):
        start = shown.root.locator(_HANDLE).first.input_value()
        stride = -(-len(positions) // _MOST_POSITIONS)
        for position in dict.fromkeys([*positions[::stride], positions[-1]]):
            _drag(shown, position)
            yield f"{name}-at-{position}"
        _drag(shown, int(start))


def _positions(shown: Shown) -> range:
    ends = shown.read(f"(root) => [...root.querySelectorAll({_HANDLE!r})].flatMap(({{ min, max }}) => [+min, +max])")
    return range(ends[0], ends[1] + 1) if ends else range(0)


def _drag(shown: Shown, position: int) -> None:
    shown.read(f"""(root) => {{
      const handle = Object.assign(root.querySelector({_HANDLE!r}), {{ value: {position} }});
      for (const type of ["input", "change"]) handle.dispatchEvent(new Event(type, {{ bubbles: true }}));
      return [];
    }}""")
    shown.settle()


def _count(shown: Shown, selector: str) -> int:
    [count] = shown.read(f"() => [modules.gallery.count([{selector!r}, ''])]")
    return count


def _press(shown: Shown, selector: str, number: int) -> None:
    control = f"modules.gallery.controls([{selector!r}, ''])[{number}]"
    shown.read(f"() => [{control}.dispatchEvent(new MouseEvent('click', {{ bubbles: true, cancelable: true }}))]")
    shown.settle()
