"""The pictures that stand in for widgets have a text for screen readers."""

import html
import re

from raft_lab import Cluster
from raft_lab.kube.scenarios import three_pods


def alt_in(bundle):
    [alt] = re.findall(r'<img [^>]*alt="([^"]*)"', bundle["text/html"])
    return html.unescape(alt)


def test_a_cluster_and_its_lab_name_the_servers():
    cluster = Cluster(3)
    preview, _ = cluster.lab()._repr_mimebundle_()
    assert "S3  follower" in alt_in(cluster._repr_mimebundle_())
    assert alt_in(preview) == alt_in(cluster._repr_mimebundle_())
    assert "Shift+Enter" in preview["text/html"]


def test_pods_are_described_in_words_and_not_in_rows_of_signs():
    electors = three_pods()
    preview, _ = electors.lab()._repr_mimebundle_()
    for alt in (alt_in(electors._repr_mimebundle_()), alt_in(preview)):
        assert "working:" in alt
        assert "|" not in alt
