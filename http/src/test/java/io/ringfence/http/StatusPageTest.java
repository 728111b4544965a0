package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.ClockStatus;
import io.ringfence.EffectsStatus;
import io.ringfence.Failover;
import io.ringfence.Failover.Phase;
import io.ringfence.PartitionStatus;
import io.ringfence.ReplicaStatus;
import io.ringfence.VersionStatus;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The status page in a real browser. {@code -Dpictures} saves screenshots in {@code
 * target/status-page}.
 */
@Tag("ci")
class StatusPageTest {
    private static final Path PICTURES = Path.of("target/status-page");
    private static final String SHOWN =
            "document.querySelectorAll(\"#replicas tbody tr[data-replica]\").length > 0";
    private static final String ROWS = "#replicas tbody tr[data-replica]";

    private static final String LOGS = "#logs tbody tr[data-replica]";

    private static final String SERVES =
            "document.querySelector(\"#health\")?.dataset.state == \"healthy\"";

    private static Browser browser;

    private CannedNode node;

    @BeforeAll
    static void start() throws Exception {
        browser = Browser.start();
    }

    @AfterAll
    static void stop() throws Exception {
        if (browser != null) browser.close();
    }

    @AfterEach
    void end() {
        if (node != null) node.close();
    }

    private void open(ReplicaStatus... replicas) throws IOException {
        open(List.of(replicas));
    }

    private void open(List<ReplicaStatus> replicas) throws IOException {
        node = new CannedNode(replicas);
        browser.resize(1280, 1200);
        browser.open(node.url());
        browser.await(SHOWN);
    }

    private static void paint(String name) throws IOException {
        boolean pictures = System.getProperty("pictures") != null;
        for (String scheme : pictures ? List.of("light", "dark") : List.of("light")) {
            browser.prefer(scheme);
            for (int width : List.of(1280, 390)) {
                browser.resize(width, 900);
                Path file = PICTURES.resolve(name + "-" + scheme + "-" + width + ".png");
                if (pictures) browser.screenshot(file);
                assertThat(Integer.parseInt(browser.eval("document.body.scrollWidth")))
                        .as("nothing sticks out of %s", file)
                        .isLessThanOrEqualTo(width);
            }
        }
        browser.resize(1280, 1200);
        browser.prefer("light");
    }

    private void openHealthy() throws IOException {
        open(
                Replicas.leader("r1", Optional.empty()),
                Replicas.follower("r2"),
                Replicas.follower("r3"));
    }

    private static void openDetails() {
        browser.eval("document.querySelectorAll('details').forEach(d => { d.open = true; })");
    }

    private static List<String> column(int which) {
        return browser.texts(ROWS + " :nth-child(" + which + "):is(td, th)");
    }

    @Test
    @DisplayName("timers T6, outbox O5, O6: the page shows timers, and what holds up an outbox")
    void timersAndOutboxes() throws IOException {
        List<OutboxStatus> outboxes =
                List.of(
                        new OutboxStatus(
                                "history",
                                1_200,
                                400_000,
                                Optional.of(EntryId.of(3, 17)),
                                90_000,
                                true,
                                9,
                                Optional.of("<b>refused</b>"),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                0,
                                Optional.empty(),
                                0),
                        new OutboxStatus(
                                "mails",
                                1,
                                300,
                                Optional.of(EntryId.of(3, 20)),
                                5_000,
                                false,
                                0,
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                0,
                                Optional.empty(),
                                0));
        open(
                Replicas.with(
                        Replicas.leader("r1", Optional.empty()),
                        new EffectsStatus(2_500, 4_000, outboxes, List.of())),
                Replicas.follower("r2"));

        assertThat(browser.texts("#timers"))
                .containsExactly("2,500 timers are scheduled; the earliest is overdue by 4.0 s.");
        assertThat(browser.texts("#outboxes tbody tr"))
                .containsExactly(
                        "history 1,200 390.6 KiB 3/17 90 s 0",
                        "attempt 9 failed: <b>refused</b>",
                        "mails 1 300 B 3/20 5.0 s 0",
                        "the leader's node has no handler, so the events wait");
        assertThat(browser.texts("#lags li"))
                .containsExactly("The outbox history is 1,200 events behind, by 90 s");
        paint("effects");
    }

    @Test
    void theClocksAndTheirWarningsAreShown() throws IOException {
        ClockStatus clock =
                new ClockStatus(
                        1_700_000_000_900L,
                        1_700_000_001_000L,
                        Map.of("r1", 3L, "r2", 0L, "r3", -90_000L),
                        List.of("the clock of r3 is 90 s behind the agreed time"));
        open(Replicas.leader("r1", clock), Replicas.follower("r2"), Replicas.follower("r3"));

        assertThat(browser.texts("#clocks p"))
                .containsExactly(
                        "The replicated time is 2023-11-14 22:13:20 UTC. The voters agree on"
                                + " 2023-11-14 22:13:21 UTC.",
                        "Clocks, compared with the agreed time: r1 +3 ms, r2 +0 ms, r3 −90 s.",
                        "Warning: the clock of r3 is 90 s behind the agreed time.");
        paint("clocks");
    }

    @Test
    void theReleasesAndWhatTheNextOneWaitsForAreShown() throws IOException {
        open(
                running("r1", 2, "9f00aa11"),
                running("r2", 2, "9f00aa11"),
                running("r3", 1, "1a2b3c4d"));
        assertThat(browser.texts("#releases li, #activation"))
                .containsExactly(
                        "Active: version 1, shape 1a2b3c4d, data format 4, on r3",
                        "Not active: version 2, shape 9f00aa11, data format 4, on r1, r2",
                        "State machine version 1 and shape 1a2b3c4d are active; version 2 and shape"
                            + " 9f00aa11 are waiting for r3, and then for ringfence activate. Until"
                            + " then every node can be rolled back.");
        assertThat(browser.errors()).isEmpty();
        paint("releases");
    }

    private static ReplicaStatus running(String node, int version, String shape) {
        return Replicas.running(
                node,
                new VersionStatus(
                        version,
                        1,
                        1,
                        Optional.empty(),
                        4,
                        4,
                        shape,
                        "1a2b3c4d",
                        true,
                        false,
                        List.of(),
                        List.of()));
    }

    @Test
    void heapsAboveAMarkAreShown() throws IOException {
        open(
                Replicas.withHeap(Replicas.leader("r1", Optional.empty()), 3, 71),
                Replicas.withHeap(Replicas.follower("r2"), 1, 52),
                Replicas.follower("r3"));

        assertThat(browser.texts("#health").get(0)).startsWith("Degraded: r1 is full");
        assertThat(browser.texts("#replicas td.bad")).containsExactly("363.5 MiB of 512.0 MiB");
        assertThat(browser.texts("#replicas span.warn"))
                .containsExactly(
                        "r2 has used 52 % of its heap. Above 358.4 MiB the group rejects commands"
                                + " that add data. Delete data, or give the node more heap.");
        paint("heaps");
    }

    @Test
    void aHealthyGroupAtAGlance() throws IOException {
        open(
                Replicas.follower("r1"),
                Replicas.leader("r2", Optional.empty()),
                Replicas.follower("r3"));
        browser.await("document.querySelectorAll(\"#charts polyline\").length > 0");
        assertThat(browser.texts("#health"))
                .containsExactly("Healthy: 3 of 3 replicas, 1 may fail");
        assertThat(browser.texts("#seen")).containsExactly("As r1 sees it. Version 0.1.0");
        assertThat(column(2)).containsExactly("follower", "leader", "follower");
        assertThat(column(3)).containsOnly("0 entries");
        assertThat(column(4)).containsOnly("40.0 GiB of 100.0 GiB");
        assertThat(column(5)).containsOnly("180.0 MiB of 512.0 MiB");
        assertThat(column(6)).containsOnly("26 h 0 min");
        assertThat(column(7)).containsOnly("yes");
        assertThat(browser.texts("#counts")).containsExactly("12,034 keys, 1 lease held");
        assertThat(browser.texts("#failover"))
                .containsExactly("No failover since the nodes started.");
        assertThat(browser.texts("#bound"))
                .containsExactly("Expected failover: 0.3 s after a crash, 1.3 s if a node hangs.");
        assertThat(browser.texts("#charts figure")).hasSize(4);
        assertThat(browser.eval("document.getElementById('banner').hidden")).isEqualTo("true");
        assertThat(browser.eval("document.getElementById('details').open")).isEqualTo("false");
        assertThat(browser.errors()).isEmpty();
        paint("healthy");
    }

    @Test
    void aFailedSnapshotIsShownWithItsCause() throws IOException {
        String reason =
                "the snapshot at 5/1100 could not be read back (java.lang.IllegalArgumentException:"
                    + " State.holds[<ann>].owner is written as 1 and read back as 2). The log is"
                    + " not compacted, and grows in memory.";
        open(
                Replicas.follower("r1"),
                Replicas.leader("r2", Optional.empty()),
                Replicas.failingSnapshots("r3", reason));

        assertThat(browser.texts("#health"))
                .containsExactly("Degraded: 3 of 3 replicas, 1 may fail. Snapshots fail: r3");
        assertThat(browser.texts("#replicas span.bad")).containsExactly(reason);
        paint("snapshot-failure");
    }

    @Test
    void eachPageLinksToTheOthers() throws IOException {
        open(Replicas.follower("r1"), Replicas.leader("r2", Optional.empty()));
        assertThat(browser.eval("[...document.querySelectorAll('#nodes a')].map(a => a.href)"))
                .isEqualTo("http://r2.example:8081/");
    }

    @Test
    void detailsAreShownWhenExpanded() throws IOException {
        open(
                Replicas.follower("r1"),
                Replicas.leader("r2", Optional.empty()),
                Replicas.follower("r3"));
        openDetails();
        assertThat(browser.texts(LOGS + " td:nth-child(2)")).containsOnly("5");
        assertThat(browser.texts(LOGS + " td:nth-child(3)")).containsOnly("r2 1tc1cc6w7mi4f");
        assertThat(browser.texts(LOGS + " td:nth-child(4)")).containsOnly("5/1,200, applied 1,200");
        assertThat(browser.texts(LOGS + " td:nth-child(6)"))
                .containsOnly("9f31c2a07be4 ✓ equal at 1,200");
        assertThat(browser.texts("#leader")).containsExactly("The leader is on r2, in epoch 5.");
        assertThat(browser.texts("#phases li[aria-current]")).containsExactly("serving");
        paint("details");
    }

    @Test
    void theLastFailoverHasItsTimeOfDay() throws IOException {
        Map<Phase, Long> millis =
                Map.of(
                        Phase.DETECTED, 0L,
                        Phase.STARTED, 12L,
                        Phase.GRANTED, 80L,
                        Phase.SERVING, 250L);
        long at = System.currentTimeMillis();
        open(
                Replicas.follower("r1"),
                Replicas.leader("r2", Optional.of(new Failover("r3", 5, millis, at))),
                Replicas.lostLeader("r3"));
        assertThat(browser.texts("#failover").get(0))
                .matches(
                        "\\d\\d:\\d\\d:\\d\\d: r3 was lost\\. r2 led 0\\.25 s after that was"
                                + " noticed, in epoch 5\\.");
        openDetails();
        assertThat(browser.texts("#failover-phases tbody td"))
                .containsExactly("12 ms", "12 ms", "68 ms", "80 ms", "170 ms", "250 ms");
        paint("failover");
    }

    private static PartitionStatus partition(int number, ReplicaStatus... replicas) {
        return new PartitionStatus(number, "g-" + number, List.of(replicas));
    }

    private static ReplicaStatus leaderAfter(String lost, long atMillis) {
        Map<Phase, Long> millis = Map.of(Phase.DETECTED, 0L, Phase.SERVING, 250L);
        return Replicas.leader("r1", Optional.of(new Failover(lost, 5, millis, atMillis)));
    }

    @Test
    void theFailoversAndTheReplicasInTroubleAreThoseOfThePartitions() throws IOException {
        long now = System.currentTimeMillis();
        node =
                new CannedNode(
                        List.of(
                                leaderAfter("r9", now),
                                Replicas.follower("r2"),
                                Replicas.follower("r3")));
        node.showsPartitions(
                List.of(
                        partition(
                                0,
                                leaderAfter("r2", now - 9_000),
                                Replicas.halted("r2", "<b>no class")),
                        partition(
                                1,
                                leaderAfter("r3", now - 5_000),
                                Replicas.patient("r3", "it differs", 1, 2)),
                        partition(2, Replicas.lostLeader("r1"))));
        browser.open(node.url());
        browser.await("document.querySelector('#grid .cell')");

        assertThat(browser.texts("#health")).containsExactly("2 of 3 partitions serve. 3 problems");
        assertThat(browser.texts("#problems li"))
                .anyMatch(text -> text.contains("r2 has halted in g-0"));
        assertThat(browser.texts("#grid tbody tr"))
                .containsExactly(
                        "g-0 leader halted follower 0 B –",
                        "g-1 leader follower quarantined 0 B –",
                        "g-2 does not answer no leader no leader no leader 0 B –");
        assertThat(browser.eval("document.querySelector('#grid .missing').title"))
                .isEqualTo("<b>no class");
        assertThat(browser.texts("#timers").get(0)).endsWith("These figures lack g-2.");
        assertThat(browser.texts("#failover").get(0)).contains("r3 was lost. r1 led g-1 0.25 s");
        assertThat(browser.texts("#failovers").get(0)).contains("g-0", "r2 lost");
        assertThat(browser.errors()).isEmpty();
        paint("partitions");
    }

    @Test
    void aLostLeaderIsNotShownAsASecondLeader() throws IOException {
        open(
                Replicas.leader("r1", Optional.empty()),
                Replicas.follower("r2"),
                Replicas.lostLeader("r3"));
        assertThat(browser.texts("#health"))
                .containsExactly("Degraded: 2 of 3 replicas, one more loss stops writes");
        assertThat(browser.eval("document.getElementById('health').dataset.state"))
                .isEqualTo("degraded");
        assertThat(column(2)).containsExactly("leader", "follower", "down (was leader)");
        assertThat(column(7).get(2)).matches("no shown: \\d+(\\.\\d)? s old");
        assertThat(browser.errors()).isEmpty();
        paint("degraded");
    }

    @Test
    void aNodeThatIsDownIsAProblemUntilItReturns() throws IOException {
        ReplicaStatus r1 = Replicas.leader("r1", Optional.empty());
        open(r1, Replicas.follower("r2"), Replicas.unknown("r3"));
        assertThat(browser.texts("#problems:not([hidden]) li"))
                .containsExactly(
                        "The node r3 is down or unreachable: restart it, or see ringfence member"
                                + " replace");

        node.shows(List.of(r1, Replicas.follower("r2"), Replicas.follower("r3")));
        browser.await("document.getElementById('problems').hidden");

        node.shows(List.of(r1, Replicas.follower("r2"), Replicas.unknown("r3")));
        node.showsPartitions(
                List.of(partition(0, r1, Replicas.follower("r2"), Replicas.unknown("r3"))));
        browser.open(node.url() + "?partitions");
        browser.await("location.search == '?partitions' && document.querySelector('#grid .cell')");
        assertThat(browser.texts("#problems:not([hidden]) li"))
                .containsExactly(
                        "The node r3 is down or unreachable: restart it, or add another node and"
                                + " run ringfence drain r3");
        assertThat(browser.texts("#health"))
                .containsExactly("1 of 1 partitions serve, no node may fail. 1 problem");
        assertThat(browser.errors()).isEmpty();
        paint("node-down");
    }

    @Test
    void learnersAreShownSeparatelyWithWhatTheyWaitFor() throws IOException {
        TreeMap<ReplicaId, Members.Aim> learners = new TreeMap<>();
        learners.put(ReplicaId.of("r4"), Members.Aim.toReplace(ReplicaId.of("r2")));
        learners.put(ReplicaId.of("r5"), Members.Aim.NONE);
        Members members = new Members(Replicas.voters("r1", "r2", "r3"), new TreeMap<>(), learners);
        open(
                Replicas.among(
                        members,
                        Replicas.leader("r1", Optional.empty()),
                        Replicas.follower("r2"),
                        Replicas.follower("r3"),
                        Replicas.learner("r4"),
                        Replicas.unknown("r5")));
        assertThat(browser.texts("#health"))
                .containsExactly("Healthy: 3 of 3 replicas, 1 may fail");
        assertThat(browser.texts("#replicas tr.title"))
                .containsExactly("Learners receive the log. They have no vote.");
        assertThat(column(2).subList(3, 5))
                .containsExactly(
                        "learner replaces r2 once it has the whole log", "down stays a learner");
        assertThat(column(3).get(3)).isEqualTo("1,100 entries");
        paint("learners");
    }

    @Test
    void aVoterChangeIsShownWhileInProgress() throws IOException {
        Members members =
                new Members(
                        Replicas.voters("r1", "r2", "r4"),
                        Replicas.voters("r1", "r2", "r3"),
                        new TreeMap<>());
        open(
                Replicas.among(
                        members,
                        Replicas.leader("r1", Optional.empty()),
                        Replicas.follower("r2"),
                        Replicas.follower("r3"),
                        Replicas.follower("r4")));
        assertThat(browser.texts("#change"))
                .containsExactly(
                        "The voters change from r1, r2, r3 to r1, r2, r4."
                                + " Until that is over, a majority of both has to agree.");
        assertThat(column(2))
                .containsExactly(
                        "leader",
                        "follower",
                        "follower leaves the voters now",
                        "follower joins the voters now");
        paint("change");
    }

    @Test
    void aReplicaThatReceivesASnapshotShowsItsProgress() throws IOException {
        open(
                Replicas.leader("r1", Optional.empty()),
                Replicas.follower("r2"),
                Replicas.patient("r3", "its digest differs", 50 << 20, 200 << 20));
        assertThat(browser.texts("#replicas tr.note"))
                .containsExactly(
                        "Quarantined: its digest differs",
                        "Receives snapshot 5/1,000 from r1: 50.0 MiB of 200.0 MiB");
        assertThat(browser.eval("document.querySelector('progress').value"))
                .isEqualTo(Integer.toString(50 << 20));
        paint("resynchronising");
    }

    @Test
    void aDivergedStateIsVisibleWithoutExpandingDetails() throws IOException {
        open(
                Replicas.leader("r1", Optional.empty()),
                Replicas.follower("r2"),
                Replicas.diverged("r3"));
        assertThat(browser.texts("#replicas tr.note"))
                .containsExactly("Its state differs from the others' at entry 1,200");
    }

    @Test
    void aGroupWithoutAQuorumNamesTheMissingVoters() throws IOException {
        open(Replicas.leader("r1", Optional.empty()), Replicas.follower("r2"));
        node.shows(
                List.of(
                        Replicas.searching("r1", "no quorum: 1 of 3 replicas answer"),
                        Replicas.lostLeader("r2"),
                        Replicas.unknown("r3")));
        browser.await("document.querySelectorAll(\"#history tbody tr\").length == 2");
        // The history and the health come from separate requests.
        browser.await("document.getElementById('health').textContent.includes('No quorum')");
        assertThat(browser.texts("#health")).containsExactly("No quorum: r2 and r3 are missing");
        assertThat(browser.texts("#history tbody td:nth-child(2)"))
                .containsExactly(
                        "Not serving: no quorum: 1 of 3 replicas answer", "Serving, epoch 5");
        assertThat(column(2)).containsExactly("follower", "down (was leader)", "down");
        paint("no-quorum");

        browser.open(node.url() + "?again");
        browser.await("location.search == \"?again\" && " + SHOWN);
        assertThat(browser.texts("#history tbody tr"))
                .as("what was before the page was opened")
                .hasSize(2);
    }

    @Test
    void untrustedTextIsNotRenderedAsMarkup() throws IOException {
        String reason = "<img src=x onerror=alert(1)> & <b>so</b>";
        open(
                Replicas.searching("r1", reason),
                Replicas.follower("r2"),
                Replicas.withPage(Replicas.follower("r3"), "javascript:alert(1)"));
        assertThat(browser.texts("#health")).containsExactly("Not serving: " + reason);
        assertThat(browser.texts("#nodes a")).containsExactly("r2");
        assertThat(browser.eval("document.querySelectorAll('img').length")).isEqualTo("0");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void aNodeWithoutAGroupSaysSoAndMarksTheDataAsStale() throws IOException {
        openHealthy();
        node.rejectWith("the node is joining the cluster again");
        browser.await("!document.getElementById(\"banner\").hidden");
        assertThat(browser.texts("#banner").get(0))
                .matches(
                        "This node says: the node is joining the cluster again\\."
                                + " What is shown is [\\d.]+ m?s old\\.");
        assertThat(browser.texts("#health"))
                .containsExactly("Last known: Healthy: 3 of 3 replicas, 1 may fail");
        node.rejectWith("");
        browser.await("document.getElementById(\"banner\").hidden");
        assertThat(browser.texts("#health"))
                .containsExactly("Healthy: 3 of 3 replicas, 1 may fail");
    }

    @Test
    void thePageShowsItsAgeWhenTheNodeIsUnresponsive() throws IOException {
        open(Replicas.leader("r1", Optional.empty()), Replicas.follower("r2"));
        node.close();
        browser.await("!document.getElementById(\"banner\").hidden");
        assertThat(browser.texts("#banner").get(0))
                .matches("This node does not answer\\. What is shown is [\\d.]+ m?s old\\.");
        assertThat(browser.eval("document.getElementById('main').className")).isEqualTo("stale");
        assertThat(browser.eval("document.title")).startsWith("No status for ");
        paint("no-answer");
    }

    @Test
    void aRealNodeServesThePage() {
        try (HttpGroup group = HttpGroup.serving()) {
            assertThat(group.put("/v1/registry/k", "v").status()).isEqualTo(200);
            browser.open("http://127.0.0.1:" + group.port() + "/");
            browser.await(SERVES);
            assertThat(browser.texts("#group")).containsExactly("registry");
            assertThat(browser.texts(ROWS + " td:nth-child(2)")).containsExactly("leader");
            assertThat(browser.texts("#counts")).containsExactly("1 key, 0 leases held");
            openDetails();
            assertThat(browser.texts(LOGS + " td:nth-child(4)")).containsExactly("1/3, applied 3");
            assertThat(browser.errors()).isEmpty();
            assertThat(group.get("/").header("Content-Security-Policy"))
                    .startsWith("default-src 'none'");
        }
    }

    @Test
    void thePageSendsATokenToANodeThatRequiresOne() throws IOException {
        Token token = Token.of("s3cret.token");
        try (HttpGroup group = new HttpGroup(HttpListening.at("127.0.0.1", 0).withToken(token))) {
            group.goesUp();
            browser.open("http://127.0.0.1:" + group.port() + "/");
            browser.await("document.getElementById(\"token\")?.hidden == false");
            assertThat(browser.eval("document.getElementById('main').hidden")).isEqualTo("true");
            assertThat(browser.texts("#token-said")).containsExactly("");
            paint("token");

            type("no token");
            assertThat(browser.texts("#token-said").get(0)).startsWith("A token is one word");
            type("an.other");
            browser.await("document.getElementById(\"token-said\").textContent.includes(\"not\")");
            assertThat(browser.eval("sessionStorage.length")).isEqualTo("0");
            type("s3cret.token");
            browser.await(SERVES);
            assertThat(browser.texts(ROWS + " td:nth-child(2)")).containsExactly("leader");
            assertThat(browser.eval("document.getElementById('token').hidden")).isEqualTo("true");

            browser.open("http://127.0.0.1:" + group.port() + "/?again");
            browser.await("location.search == \"?again\" && " + SERVES);
            assertThat(browser.eval("document.getElementById('token').hidden")).isEqualTo("true");
            assertThat(browser.eval("localStorage.length + document.cookie")).isEqualTo("0");
            assertThat(browser.errors()).isEmpty();
        }
    }

    @Test
    void thePageKeepsItsDataWhenATokenBecomesRequired() throws IOException {
        open(Replicas.leader("r1", Optional.empty()), Replicas.follower("r2"));
        node.requireToken("s3cret");
        browser.await("!document.getElementById(\"banner\").hidden");
        assertThat(browser.texts("#banner").get(0)).contains("asks for another token", "old.");
        assertThat(browser.texts(ROWS)).hasSize(2);
        type("s3cret");
        browser.await("document.getElementById(\"banner\").hidden");
        assertThat(browser.eval("document.getElementById('token').hidden")).isEqualTo("true");
    }

    @Test
    void aTokenIsAcceptedByANodeWithoutAGroup() throws IOException {
        node = new CannedNode(List.of(Replicas.follower("r1")));
        node.requireToken("s3cret");
        node.rejectWith("the node is joining the cluster");
        browser.open(node.url());
        browser.await("document.getElementById(\"token\")?.hidden == false");
        assertThat(browser.eval("document.getElementById('banner').hidden")).isEqualTo("true");
        type("s3cret");
        browser.await("document.getElementById(\"token\").hidden");
        browser.await("!document.getElementById(\"banner\").hidden");
        assertThat(browser.texts("#banner").get(0)).contains("the node is joining the cluster");
        node.rejectWith("");
        browser.await(SHOWN);
    }

    private static void type(String token) {
        browser.eval("document.getElementById('token-text').value = '" + token + "'");
        browser.eval("document.querySelector('#token button').click()");
    }
}
