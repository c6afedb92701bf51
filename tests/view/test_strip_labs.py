"""The line below a strip, and the lab that tells the strip's story."""

import pytest

from raft_lab import RaftLabError, course
from raft_lab.course.clauses.catalogue import course_rules, find
from raft_lab.course.clauses.clause import UsualHarm
from raft_lab.course.pictures.strips.recipe import has_pods, has_shop, recipe_for
from raft_lab.course.pictures.strips.strip import strips_of
from raft_lab.sim.switches.names import struck_in
from raft_lab.view.lab.client_requests.client_record import record_of
from view.gallery import NOTEBOOK_ON_A_LAPTOP, Shown

pytestmark = pytest.mark.slow

CLAUSES = {rule.name_of(clause): (rule, clause) for rule in course_rules() for clause in rule.clauses}
ON_RAFT = [name for name, (rule, _) in CLAUSES.items() if rule.lesson <= "05"]
LAST_OF_EACH_RULE = list({CLAUSES[name][0].name: name for name in ON_RAFT}.values())
ON_PODS = [name for name, (_, clause) in CLAUSES.items() if has_pods(clause)]


def pasted(name):
    """Run a card's line as a cell does. Return the variable that it sets, and the lab that it shows."""
    assignment, last_expression = recipe_for(*CLAUSES[name]).code.split("; ")
    variables = {}
    exec(assignment, {"course": course}, variables)
    (run,) = variables.values()
    return run, eval(last_expression, variables)


@pytest.mark.parametrize("name", LAST_OF_EACH_RULE)
def test_a_cards_line_opens_a_lab_that_leads_from_the_first_moment_to_the_harm(name):
    rule, clause = CLAUSES[name]
    shop, lab = pasted(name)
    stops, inner_alarms = lab.options["story"]["stops"], lab.options["story"]["inner_alarms"]
    lab.close()

    assert (lab.cluster, shop.now.id) == (shop, stops[0]["step"])
    assert [(stop["headline"], stop["reason"]) for stop in stops] == strips_of(rule, clause).struck.captions
    assert set(struck_in(shop.world.behaviour)) <= {name}

    disasters = [record_of(shop.goto(stop["step"])).disaster for stop in stops]
    *on_the_way, ending = [each.stamp if each and each.stamp not in inner_alarms else "" for each in disasters]
    assert not any(on_the_way)
    if clause.harm is UsualHarm.SOLD_TWICE:
        assert ending.upper() == "SOLD TWICE"


@pytest.mark.parametrize("name", ON_PODS)
def test_a_pods_line_leads_up_to_the_overlap(name):
    pods, lab = pasted(name)
    lab.close()
    only_waits = name == "Releasing: erasing its name"
    successor = "pod-c" if name == "Releasing: only its own name" else "pod-b"

    assert lab.electors is pods
    assert successor not in pods.workers
    assert not pods.overlaps()

    with_the_whole_rule = course.run_of(name, struck=False)
    for each in (pods, with_the_whole_rule):
        each.run(22)
    assert successor in pods.workers
    assert bool(pods.overlaps()) is not only_waits
    assert not with_the_whole_rule.overlaps()


def test_every_other_line_says_whose_code_it_changes():
    for name in CLAUSES.keys() - {*ON_RAFT, *ON_PODS}:
        recipe = recipe_for(*CLAUSES[name])

        assert not has_shop(CLAUSES[name][1])
        assert not recipe.code or (recipe.old_code and recipe.words.startswith("In ")), name


def test_a_run_without_a_lab_leads_to_its_card():
    with pytest.raises(RaftLabError, match=r"call course.rule\('Fencing'\)"):
        course.run_of("Fencing")


def test_a_run_that_has_gone_another_way_gets_a_usual_lab():
    shop = course.run_of("The commit rule: its own term")
    shop.crash("S2")

    assert "story" not in shop.lab().options


# In a browser


@pytest.fixture
def page(lab):
    lab.page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
    return lab.page


@pytest.mark.parametrize(
    ("name", "is_pasted", "ends_loudly"),
    [
        ("The commit rule: its own term", False, True),
        ("Sessions: on every server", True, True),  # an inner rule is already broken at its first moment
        ("Check-quorum: stepping down", True, False),  # the longest run
    ],
)
def test_the_main_button_leads_through_the_moments_and_only_the_harm_is_loud(page, name, is_pasted, ends_loudly):
    shown = Shown(page, pasted(name)[1] if is_pasted else course.rule(name))
    if not is_pasted:
        shown.click(page.get_by_role("button", name="Open in the lab"))
    lab = page.locator(".rl-lab")
    *on_the_way, (last_headline, _) = strips_of(*find(name)).struck.captions

    for headline, _ in on_the_way:
        lab.locator(".rl-band", has_text=headline).wait_for()
        assert lab.get_attribute("data-disaster") is None
        shown.click(lab.get_by_role("button", name="Next", exact=True))

    lab.locator(".rl-band", has_text=last_headline).wait_for()
    assert "Two tickets" not in lab.locator(".rl-band").inner_text()
    lab.get_by_role("button", name="Start again").wait_for()
    assert (lab.get_attribute("data-disaster") is not None) is ends_loudly
