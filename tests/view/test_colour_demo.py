"""In the talk's demo, the page follows its key for as long as a majority of the members runs."""

import pytest

from raft_lab.course.scenes import etcd

pytestmark = pytest.mark.slow

KILL, RESTART = {"do": "kill"}, {"do": "restart"}


def put(colour):
    return {"do": "put", "colour": colour}


@pytest.mark.parametrize(
    ("requests", "colour", "roles", "news"),
    [
        ([put("gold"), KILL], "gold", "crashed follower follower", "The leader S1 is dead."),
        ([KILL, KILL, put("plum")], "plum", "crashed follower leads", "The new leader S3 committed plum."),
        ([KILL, put("plum"), KILL, put("gold")], "plum", "crashed follower crashed", "No majority"),
        ([KILL, put("plum"), RESTART, put("gold")], "gold", "follower follower leads", "S3 committed gold"),
        ([put("red")], "", "leads follower follower", "Put a colour"),
    ],
)
def test_what_the_buttons_do(requests, colour, roles, news):
    demo = etcd.the_demo_of_the_talk()
    for request in requests:
        demo._handle_custom_msg(request, [])

    assert demo.colour == colour
    assert [member["what"] for member in demo.seen["members"]] == roles.split()
    assert demo.seen["news"].startswith(news)
