"""The card of a verdict is readable in a browser."""

import pytest

from browser.driver import Axe
from raft_lab.course import LOG_IS_UP_TO_DATE
from raft_lab.course.exercises.feedback.card import card_of

pytestmark = pytest.mark.browser


class UpToDate(LOG_IS_UP_TO_DATE.base):
    def log_is_up_to_date(self, last_log_index, last_log_term):
        return (last_log_term, last_log_index) >= (self.log.last_term, self.log.last_index)


def test_the_links_of_a_passed_check_have_enough_contrast(browser):
    card = card_of(LOG_IS_UP_TO_DATE.check(UpToDate))
    assert " href=" in card
    with browser.new_context() as context:
        page = context.new_page()
        for ink, paper in [("#22252b", "#ffffff"), ("#e8e8e8", "#1d2026")]:
            page.set_content(f'<body style="color:{ink};background:{paper}">{card}</body>')
            assert Axe().run(page, options={"runOnly": ["color-contrast"]}).response["violations"] == []
