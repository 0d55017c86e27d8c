"""The dashboard's page in headless Chromium, on real clusters. It needs `scripts/setup browser`."""

import contextlib
import json
import re
import subprocess

import pytest

import browser
import up_cluster
from isolation import own
from polling import eventually

pytestmark = [pytest.mark.tern, pytest.mark.slow]

MARKUP = "<img id=injected src=x onerror=alert(1)>"
# Records what the page must never do, and each animation, which would be over before a test could look.
OBSERVER = """
    window.violations = [];
    document.addEventListener("securitypolicyviolation", (event) => violations.push(event.violatedDirective));
    window.animated = [];
    const animate = Element.prototype.animate;
    Element.prototype.animate = function (...rest) {
        animated.push(this.textContent);
        return animate.apply(this, rest);
    };
"""


def expect(locator):
    from playwright.sync_api import expect

    expect.set_options(timeout=60_000)
    return expect(locator)


@contextlib.contextmanager
def opened(chromium, address, **options):
    """The page. Whatever a test does with it, no script may fail and no request may leave its origin."""
    with chromium.new_context(**{"viewport": {"width": 1280, "height": 720}, **options}) as context:
        page, faults, requests = context.new_page(), [], []
        page.add_init_script(OBSERVER)
        page.on("pageerror", lambda error: faults.append(error))
        page.on("dialog", lambda dialog: (faults.append(dialog.message), dialog.dismiss()))
        context.on("request", lambda request: requests.append(request.url))
        page.goto(address)
        yield page
        assert faults + page.evaluate("violations") == []
        origin = address.partition("#")[0]
        assert requests and [url for url in requests if not url.startswith(origin)] == []


@pytest.fixture(scope="module")
def chromium():
    try:
        with browser.chromium() as chromium:
            yield chromium
    except browser.MissingBrowser as missing:
        pytest.skip(str(missing))


@pytest.fixture(scope="class")
def up():
    with up_cluster.up() as up:
        up.kubectl("create", "deployment", "web", "--image=nginx", "--replicas=3")
        up.kubectl("rollout", "status", "deployment/web")
        yield up


@pytest.fixture
def page(chromium, up):
    """The page of a healthy cluster. A test leaves every process running."""
    with opened(chromium, up.dashboard) as page:
        expect(page.locator("#summary")).to_have_text(re.compile(r"^\w leads in term \d+3 nodes ready$"))
        yield page


def press(page, name):
    page.get_by_role("button", name=name, exact=True).click()


def leader(page):
    return page.locator("#master-list .leader h3")


def wait_for_updates(page, count=2):
    for _ in range(count):
        with page.expect_response("**/api/state?*"):
            pass


def horizontal_overflow(page):
    """The elements that reach beyond the window, whether they make it scroll or are cut off."""
    return page.evaluate("""() => [...document.querySelectorAll("body *")]
        .filter((element) => element.getBoundingClientRect().right > innerWidth)
        .map((element) => element.outerHTML.slice(0, 100))""")


def expect_timeline(page, old):
    """Waits for the complete failover from `old`, and returns the new leader's name."""
    expect(leader(page)).to_have_text(re.compile(f"^[^{old}]$"))
    new = leader(page).inner_text()
    failover = page.locator(".failover", has_text=f"{old} → {new}").first
    steps = ["Leader lost", "Suspected", "Elected", "First write"]
    expect(failover.locator("li")).to_have_text([re.compile(rf"^{step}\+[\d.]+ m?s$") for step in steps])
    for visible in (leader(page), failover, page.locator("#latency-chart")):
        expect(visible).to_be_in_viewport(ratio=1)
    return new


def expect_more_writes_checked_and_none_lost(page):
    def checked():
        text = page.locator("#load").inner_text()
        found = re.search(r"([\d,]+) acknowledged writes? checked, ([\d,]+) lost", text)
        assert found and found[2] == "0", text
        return int(found[1].replace(",", ""))

    expect(page.locator("#load")).to_contain_text("checked")
    before = checked()
    eventually(lambda: checked() > before)


@pytest.mark.skipif(not up_cluster.masters_binary().exists(), reason="tern-masters is not built")
class TestMastersAlone:
    """The dashboard of `tern-masters up`."""

    @pytest.fixture
    def page(self, chromium):
        with up_cluster.masters_up() as up, opened(chromium, up.dashboard) as page:
            expect(page.locator("#summary")).to_have_text(re.compile(r"^\w leads in term \d+$"))
            yield page

    def test_it_has_nothing_of_kubernetes_and_fits_400_pixels(self, page):
        titles = ["Masters", "Writes a second", "Write latency", "Failovers"]
        expect(page.locator("h2:visible")).to_have_text([*titles, "Busiest key prefixes", "Slowest watchers"])
        buttons = ["Start load", "Kill the leader", "Pause the leader", *["Kill", "Pause", "Restart"] * 3]
        expect(page.get_by_role("button")).to_have_text(buttons)

        press(page, "Start load")
        expect_more_writes_checked_and_none_lost(page)
        page.set_viewport_size({"width": 400, "height": 800})
        eventually(lambda: horizontal_overflow(page) == [], timeout=10)

    def test_a_killed_and_a_frozen_leader_are_replaced_and_no_write_is_lost(self, page, tmp_path):
        press(page, "Start load")
        expect_more_writes_checked_and_none_lost(page)
        first = leader(page).inner_text()

        press(page, "Kill the leader")

        second = expect_timeline(page, first)
        expect(page.get_by_label(f"Master {first}")).to_contain_text("stopped")
        expect(page.locator("#links .link.down")).to_have_count(2)
        expect_more_writes_checked_and_none_lost(page)
        page.screenshot(path=tmp_path / "killed.png", full_page=True)

        press(page, f"Restart {first}")
        expect(page.locator("#links .link.up")).to_have_count(3)
        expect(page.locator("#summary")).to_have_text(re.compile(rf"^{second} leads in term \d+$"))

        press(page, "Pause the leader")

        expect_timeline(page, second)
        expect(page.get_by_label(f"Master {second}")).to_contain_text("paused")
        expect(page.locator("#links .link.up")).to_have_count(1)
        expect(page.locator("#master-list")).not_to_contain_text(f"{second} up")
        expect_more_writes_checked_and_none_lost(page)
        page.screenshot(path=tmp_path / "frozen.png", full_page=True)

        press(page, f"Resume {second}")
        expect(page.locator("#master-list .follower")).to_have_count(2)
        expect(page.locator("#links .link.up")).to_have_count(3)
        expect_more_writes_checked_and_none_lost(page)

    def test_a_stopped_member_does_not_lead_while_the_last_poll_still_says_so(self, page):
        def stop_the_leader(route):
            state = route.fetch().json()
            for process in state["control"]["processes"]:
                if process["name"] == state["store"].get("leader"):
                    process.update(state="stopped", actions=["restart"])
            route.fulfill(json=state)

        page.route("**/api/state?*", stop_the_leader)

        expect(page.locator("#master-list .unreachable")).to_contain_text("stopped")
        expect(leader(page)).to_have_count(0)
        expect(page.locator("#summary")).to_contain_text("No leader")
        expect(page.get_by_role("button", name="Kill the leader")).to_be_disabled()
        page.unroute_all(behavior="wait")


class TestSmallCluster:
    @own("up")
    def test_every_part_of_the_cluster_is_shown(self, page):
        expect(page.locator("#master-list .card")).to_contain_text([re.compile(r"Commit index[\d,]+")] * 3)
        expect(page.locator("#links .link.up")).to_have_count(3)
        expect(page.get_by_role("group", name="API servers")).to_contain_text("ready")
        for role in ("Schedulers", "Controller managers"):
            for state in ("active", "standby"):
                expect(page.get_by_role("group", name=role).get_by_text(state, exact=True)).to_have_count(1)
        expect(page.locator("#node-list .pod")).to_contain_text(["web-"] * 3)
        expect(page.locator("#events")).to_contain_text("ScalingReplicaSet")
        expect(page.locator("#prefixes")).to_contain_text("/registry/leases/")
        expect(page.locator("#watchers")).to_contain_text("/registry/")

    def test_killing_the_leader_shows_the_new_one_and_the_timeline(self, page):
        press(page, "Start load")
        expect(page.locator("#prefixes")).to_contain_text("dashboard-load/")
        old = leader(page).inner_text()

        press(page, f"Kill {old}")

        new = expect_timeline(page, old)
        expect(page.locator("#writes-chart")).to_contain_text(f"{new} elected")
        expect(page.locator("#summary")).to_contain_text(f"Cannot reach {old}")
        expect(page.locator("#links .link.down")).to_have_count(2)

        press(page, f"Restart {old}")
        expect(page.locator("#writes-chart")).to_contain_text(f"{old} restarted")
        press(page, "Stop load")
        expect(page.locator("#load button")).to_have_text("Start load")

    def test_a_machine_that_is_taken_away_gets_the_recovery_of_the_api_in_the_timeline(self, page):
        press(page, "Take machine away: b")

        outage = page.locator(".failover", has_text="Machine b away")
        steps = ["Taken away", "API writes"]
        expect(outage.locator("li")).to_have_text([re.compile(rf"^{step}\+[\d.]+ m?s$") for step in steps])
        expect(page.get_by_text("paused", exact=True)).to_have_count(3)

        press(page, "Bring machine back: b")
        expect(page.get_by_text("paused", exact=True)).to_have_count(0)

    def test_a_pod_moves_off_a_killed_node_and_slides_unless_motion_is_reduced(self, chromium, up, page):
        dead = page.locator("[data-node]", has=page.locator(".pod")).first.get_attribute("data-node")
        with opened(chromium, up.dashboard, reduced_motion="reduce") as calm:
            expect(calm.locator(".pod")).to_have_count(3)

            press(page, f"Kill {dead}")

            for each in (page, calm):
                expect(each.locator(f"[data-node={dead}] > .heading")).to_contain_text("not ready")
                moved = each.locator(f"[data-node]:not([data-node={dead}]) .pod", has_text=f"from {dead}")
                expect(moved.first).to_be_visible()
                expect(each.locator("#moves")).to_contain_text(f"{dead} → node-")
            assert any(f"from {dead}" in text for text in page.evaluate("animated"))
            assert calm.evaluate("animated") == []
        press(page, f"Restart {dead}")

    @own("up")
    def test_markup_stays_text_and_values_stay_hidden(self, up, page):
        container = {"name": "main", "image": MARKUP}
        pod = {
            "kind": "Pod",
            "metadata": {"name": "marked", "annotations": {"note": MARKUP}},
            # A pod's name cannot hold markup, but the scheduler's event quotes the missing claim's.
            "spec": {
                "containers": [container],
                "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": MARKUP}}],
            },
        }
        event = {
            "kind": "Event",
            "metadata": {"name": "marked"},
            "involvedObject": {"kind": "Pod", "namespace": "default", "name": MARKUP},
            "reason": "<b>Bold</b>",
            "message": "</li><script>alert(2)</script>" + "w" * 250,
        }
        secret = {"kind": "Secret", "metadata": {"name": "hidden"}, "stringData": {"key": "hidden-value"}}
        for body in (pod, event, secret):
            up.kubectl("create", "-f", "-", stdin=json.dumps({"apiVersion": "v1", **body}))

        def shows_key():
            up.masters.etcdctl()("put", f"{MARKUP}/key", "hidden-value")
            return MARKUP in page.locator("#prefixes").inner_text()

        eventually(shows_key)
        expect(page.locator("#node-list")).to_contain_text("marked")
        expect(page.locator(".event", has_text="Pod/marked").first).to_contain_text(MARKUP)
        for text in (f"Pod/{MARKUP}", event["reason"], event["message"]):
            expect(page.locator("#events")).to_contain_text(text)
        assert page.locator("#injected, main img, main b, main script").count() == 0
        assert "hidden-value" not in page.content()
        page.set_viewport_size({"width": 400, "height": 800})
        eventually(lambda: horizontal_overflow(page) == [], timeout=10)

    def test_the_keyboard_pauses_and_resumes_a_master_at_400_pixels(self, page):
        page.set_viewport_size({"width": 400, "height": 800})
        name = page.locator("#master-list .follower h3").first.inner_text()
        focused = page.locator(":focus")
        for _ in range(12):
            page.keyboard.press("Tab")
            if focused.get_attribute("aria-label") == f"Pause {name}":
                break
        expect(focused).to_have_accessible_name(f"Pause {name}")

        page.keyboard.press("Enter")

        expect(page.get_by_label(f"Master {name}")).to_contain_text("unreachable")
        wait_for_updates(page)
        expect(focused).to_have_accessible_name(f"Resume {name}")
        expect(focused).to_have_css("outline-style", "solid")
        assert horizontal_overflow(page) == []
        assert page.evaluate("document.documentElement.scrollWidth") <= 400

        page.keyboard.press("Space")
        expect(page.get_by_label(f"Master {name}")).not_to_contain_text("unreachable")

    def test_the_colours_follow_the_system(self, page):
        def brightness(name):
            colour = page.evaluate("(name) => getComputedStyle(document.body)[name]", name)
            return sum(map(int, re.findall(r"\d+", colour)))

        assert brightness("backgroundColor") > brightness("color")
        page.emulate_media(color_scheme="dark")
        assert brightness("backgroundColor") < brightness("color")

    def test_an_idle_page_polls_less_often_until_a_key_is_pressed(self, page):
        page.evaluate("""() => {
            const schedule = setTimeout;
            window.setTimeout = (action, delay) => schedule(action, (window.lastDelay = delay));
        }""")
        eventually(lambda: page.evaluate("window.lastDelay") == 3000)

        page.keyboard.press("Shift")

        eventually(lambda: page.evaluate("window.lastDelay") == 1000, timeout=10)

    def test_a_hidden_page_does_not_poll(self, page):
        # A headless browser never hides a page by itself.
        set_hidden = """(value) => {
            Object.defineProperty(document, "hidden", { value, configurable: true });
            document.dispatchEvent(new Event("visibilitychange"));
        }"""
        polls = []
        page.evaluate(set_hidden, True)
        page.on("request", lambda request: polls.append(request.url))

        page.wait_for_timeout(7000)

        # One may have been on its way.
        assert len(polls) <= 1
        page.evaluate(set_hidden, False)
        wait_for_updates(page)

    def test_the_token_leaves_the_address_and_is_asked_for_when_missing_or_wrong(self, chromium, up):
        origin = up.dashboard.partition("#")[0]
        with opened(chromium, origin) as page:
            expect(page.get_by_role("alert")).to_contain_text("The address has no token")
            page.goto(f"{origin}#token=wrong")
            expect(page.get_by_role("alert")).to_contain_text("The token is not valid")
            expect(page.locator("#masters")).to_be_hidden()

            page.goto(up.dashboard)
            expect(leader(page)).to_be_visible()
            assert page.url == origin
            page.reload()
            expect(leader(page)).to_be_visible()

    def test_a_refusal_is_quoted_until_the_server_responds_again(self, page):
        page.route("**/api/state?*", lambda route: route.fulfill(status=429, json={"error": "Try again."}))
        expect(page.get_by_role("alert")).to_contain_text("refused the request: Try again. What follows")

        page.unroute("**/api/state?*")

        expect(page.locator("#connection")).to_be_empty()

    def test_a_dashboard_of_its_own_has_no_buttons_and_its_end_is_reported(self, chromium, up):
        command = [up.masters.binary, "dashboard", "--endpoints", up.masters.endpoints]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
            try:
                address = next(filter(None, map(up_cluster.dashboard_address, server.stdout)))
                with opened(chromium, address) as page:
                    expect(leader(page)).to_be_visible()
                    expect(page.get_by_role("button")).to_have_count(0)
                    expect(page.locator("#nodes")).to_be_hidden()

                    server.kill()

                    expect(page.get_by_role("alert")).to_contain_text("Cannot reach the dashboard's server")
                    expect(leader(page)).to_be_visible()
            finally:
                server.kill()

    def test_without_masters_and_api_server_it_says_so_and_can_restart_them(self, page):
        server = page.get_by_role("group", name="API servers")
        names = ["a", "b", "c", server.locator(".name").inner_text()]

        for name in names:
            press(page, f"Kill {name}")

        expect(page.locator("#summary")).to_contain_text("Cannot reach any master")
        expect(page.locator("#kubernetes-problems")).to_contain_text("Cannot read")
        expect(page.locator("[data-node]")).to_have_count(3)

        for name in names:
            press(page, f"Restart {name}")
        expect(leader(page)).to_be_visible()
        expect(page.locator("#kubernetes-problems")).to_be_empty()


@pytest.mark.timeout(900)
def test_5000_nodes_are_paged_and_filtered_on_a_small_page(chromium):
    with up_cluster.up(masters=1, nodes=12) as up, opened(chromium, up.dashboard) as page:
        expect(page.locator("#node-processes")).to_contain_text("node-1 to node-3")
        up.add_nodes(13, 5000, lease="1h")
        nodes = page.locator("[data-node]")
        expect(page.locator("#totals")).to_contain_text("of 5,000 ready", timeout=300_000)
        expect(nodes).to_have_count(24)

        press(page, "Next")
        expect(page.locator("#pager")).to_contain_text("25 to 48 of 5,000")
        page.get_by_label("Filter nodes").press_sequentially("node-4999")
        expect(nodes.locator("h3")).to_have_text(["node-4999"])
        expect(page.get_by_label("Filter nodes")).to_be_focused()
        page.get_by_label("Filter nodes").clear()
        expect(nodes).to_have_count(24)

        # What keeps it responsive is that neither the response nor the page grows with the cluster.
        with page.expect_response("**/api/state?*") as state:
            pass
        assert len(state.value.body()) < 100_000
        assert page.locator("*").count() < 2000
