"""A new kernel takes the widgets' scripts from the cache folder, unless something has changed."""

import platformdirs
import pytest

from raft_lab.view import assets, script_cache

ENTRY = "quiz/quiz.js"


@pytest.fixture(autouse=True)
def cache(tmp_path, monkeypatch):
    monkeypatch.setattr(platformdirs, "user_cache_path", lambda *_, **__: tmp_path)
    yield tmp_path / "scripts"
    script_cache._hash_of_sources.cache_clear()


def script_made_from(source, monkeypatch):
    """Return what a new kernel gets if bundling the files would give this source."""
    script_cache._hash_of_sources.cache_clear()
    monkeypatch.setattr(assets, "bundle", lambda entry: source)
    return str(assets.Script(ENTRY))


def test_the_second_kernel_does_not_bundle(monkeypatch):
    assert script_made_from("first", monkeypatch) == script_made_from("second", monkeypatch)


@pytest.mark.parametrize("name", ["static/frame/frame.css", "../course/static/a.js", "bundler/styles.py", "assets.py"])
def test_after_a_change_to_a_source_it_bundles_again(name, tmp_path, monkeypatch):
    (tmp_path / "view").mkdir()
    file = tmp_path / "view" / name
    file.parent.mkdir(parents=True, exist_ok=True)
    monkeypatch.setattr(script_cache, "PACKAGE", tmp_path)
    file.write_text("old", encoding="utf-8")
    first = script_made_from("first", monkeypatch)

    file.write_text("new", encoding="utf-8")

    assert script_made_from("second", monkeypatch) != first


@pytest.mark.slow
@pytest.mark.parametrize("damage", [lambda data: data[:-20], lambda data: b"", lambda data: b"\xff" + data])
def test_a_damaged_file_is_replaced(damage, cache, monkeypatch):
    whole = script_made_from("first", monkeypatch)
    (cache / ENTRY).write_bytes(damage((cache / ENTRY).read_bytes()))
    assert script_made_from("first", monkeypatch) == whole


def test_a_user_without_a_home_folder_gets_the_script(monkeypatch):
    def without_a_home(*_, **__):
        raise RuntimeError("could not determine the home directory")

    monkeypatch.setattr(platformdirs, "user_cache_path", without_a_home)
    assert assets.entry_of(script_made_from("first", monkeypatch)) == ENTRY


@pytest.mark.slow
def test_a_folder_that_cannot_be_written_does_no_harm(cache, monkeypatch):
    cache.write_text("a file in its place", encoding="utf-8")
    assert script_made_from("first", monkeypatch) != script_made_from("second", monkeypatch)
