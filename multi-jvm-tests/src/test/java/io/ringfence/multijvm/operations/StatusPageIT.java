package io.ringfence.multijvm.operations;

import static io.ringfence.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.entities.Shop.Order;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.http.Browser;
import io.ringfence.http.OperatorHttp;
import io.ringfence.table.StateTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;

/**
 * The status page and its inspector, operated with the mouse and the keyboard. It leaves
 * screenshots in {@code target/status-page}.
 */
@Tag("release")
class StatusPageIT {
    private static final Path PICTURES = Path.of("target/status-page");
    private static final String ODD = "2027/17/x #1 50% <b>a&b=c+ü";
    private static final String ROWS = "#items tbody tr:not(.note)";
    private static final String FOCUS = "document.activeElement";
    private static final String ICON = "decodeURIComponent(document.getElementById('icon').href)";

    @TempDir private static Path root;
    private static Browser browser;
    private static PageScene scene;
    private static OperatorHttp server;

    @BeforeAll
    static void start() throws Exception {
        browser = Browser.start();
        scene = new PageScene(root);
        scene.start();
        server = scene.serve("r1");
        IntStream.range(100, 145).parallel().forEach(n -> scene.submit(new Stock.Add("a" + n, n)));
        scene.submit(new Stock.Add(ODD, 7));
        scene.submit(new Order.Expire("late", 3_600_000));
        scene.submit(new Order.Place("o1", ODD, 2));
        signIn(server, "");
    }

    @AfterAll
    static void stop() {
        if (browser != null) browser.close();
        if (server != null) server.close();
        if (scene != null) scene.close();
    }

    @BeforeEach
    void widen() {
        browser.resize(1_200, 800);
    }

    @AfterEach
    void thePageHasNoErrorAndNoMarkupOfUsers() {
        assertThat(browser.errors()).isEmpty();
        assertThat(browser.texts("#inspector b, #effects b, #problems b")).isEmpty();
    }

    private static void signIn(OperatorHttp at, String address) {
        browser.open(at.urlAt("127.0.0.1") + "/" + address);
        browser.type("#token-text", PageScene.TOKEN, Keys.ENTER);
        browser.find("#grid .cell");
    }

    /** Loads the page anew. */
    private static void open(String address) {
        browser.open("about:blank");
        browser.open(server.urlAt("127.0.0.1") + "/" + address);
        browser.find("#grid .cell");
        if (address.contains("view=")) awaitRead();
    }

    private static void awaitRead() {
        browser.find("#inspector:not([aria-busy]) #read");
    }

    /** The table follows a moment later. */
    private static void refreshUntil(String selector, String text) {
        await(
                () -> {
                    browser.click("#refresh");
                    awaitRead();
                    assertThat(browser.texts(selector)).anyMatch(each -> each.contains(text));
                });
    }

    private static void awaitRefreshes() {
        for (int i = 0; i < 2; i++) {
            String count =
                    "performance.getEntriesByType('resource').filter(r =>"
                            + " r.name.endsWith('/v1/partitions')).length";
            browser.eval("performance.clearResourceTimings()");
            browser.await(count);
        }
    }

    private static String position() {
        return browser.eval(
                "Math.round(document.getElementById('inspector').getBoundingClientRect().top)");
    }

    private static void picture(String name) throws IOException {
        browser.screenshot(PICTURES.resolve(name + ".png"));
    }

    @Test
    void aPastedAddressLeadsThroughTheTokenFormToItsView() {
        open("");
        browser.find("#entity-kind").sendKeys("stock");
        browser.type("#entity-key", ODD, Keys.ENTER);
        browser.click("#entity-views a", "Timeline");
        browser.find("#items th", "Before");
        refreshUntil(ROWS, "Take");
        String url = browser.driver().getCurrentUrl();
        assertThat(url).doesNotContain(PageScene.TOKEN, " ", "<");

        String first = browser.driver().getWindowHandle();
        browser.driver().switchTo().newWindow(WindowType.TAB);
        try {
            browser.open(url);
            browser.type("#token-text", "wrong", Keys.ENTER);
            browser.find("#token-said", "not the token");
            assertThat(browser.driver().getTitle()).isEqualTo("Token required");
            browser.type("#token-text", PageScene.TOKEN, Keys.ENTER);

            browser.find(ROWS, "Take");
            assertThat(browser.texts("#entity-title").get(0)).startsWith("stock/" + ODD + " in");
            assertThat(browser.find("#entity-key").getDomProperty("value")).isEqualTo(ODD);
            assertThat(browser.driver().getCurrentUrl()).isEqualTo(url);
            browser.await(FOCUS + ".id == 'inspector' && scrollY > 0");
        } finally {
            browser.driver().close();
            browser.driver().switchTo().window(first);
        }
    }

    @Test
    void eachViewSurvivesAReloadBackAndForward() {
        open("");
        List<Runnable> steps =
                List.of(
                        () -> browser.click("#views a", "Timers"),
                        () -> browser.click("#items a", "order/late"),
                        () -> browser.click("#views a", "Outbox orders"),
                        () -> browser.click("#views a", "Dead letters of orders"),
                        () -> browser.click("#views a", "Entries"),
                        () -> browser.type("#search-text", "50% <b>a&b", Keys.ENTER),
                        () -> browser.click("#items a", "order/o1"),
                        () -> browser.click("#entity a", "State"),
                        () -> browser.click("#list-keys"));
        List<String> seen = new ArrayList<>();
        for (Runnable step : steps) {
            step.run();
            seen.add(view());
        }
        assertThat(seen).doesNotHaveDuplicates();

        for (int i = steps.size() - 2; i >= 0; i--) {
            browser.driver().navigate().back();
            assertThat(view()).isEqualTo(seen.get(i));
        }
        for (String next : seen.subList(1, seen.size())) {
            browser.driver().navigate().forward();
            browser.reload();
            assertThat(view()).isEqualTo(next);
        }
    }

    /** What tells a view from the others, without what changes with the time. */
    private static String view() {
        awaitRead();
        return browser.texts("#inspector [aria-current], #entity-title, #path, #items thead")
                + browser.find("#search-text").getDomProperty("value");
    }

    @Test
    void anAddressThatNamesNothingSaysSo() {
        open("#view=entity&kind=cart&key=%");
        browser.find("#inspected.bad", "the kind must be one of order, stock");

        browser.open(server.urlAt("127.0.0.1") + "/#view=constructor");
        browser.find("#inspected.bad", "has no view \"constructor\"");
    }

    @Test
    void theLookupOfAPartitionHasAnAddress() {
        open("");
        browser.type("#key-text", "stock/" + ODD, Keys.ENTER);
        String partition = browser.find("#key-found a").getText();

        browser.reload();

        browser.find("#grid [aria-current]", partition);
    }

    @Test
    void aRefreshOfTheStatusKeepsTheFocusAndTheSelection() {
        open("");
        browser.click("#key-text");
        browser.press(Keys.TAB, Keys.TAB);
        for (String partition : List.of("shop-0", "shop-1")) {
            browser.press(Keys.TAB);
            awaitRefreshes();
            assertThat(browser.eval(FOCUS + ".textContent")).isEqualTo(partition);
        }

        browser.eval(
                "getSelection().selectAllChildren(document.querySelector('#replicas th small'))");
        String selected = browser.eval("getSelection()");
        awaitRefreshes();
        assertThat(browser.eval("getSelection()")).isEqualTo(selected).contains("127.0.0.1");
    }

    @Test
    void theInspectorKeepsTheFocusAndThePosition() {
        open("#view=keys&kind=stock&prefix=a1");
        WebElement more = browser.find("#actions button", "More");
        more.sendKeys(Keys.ENTER);
        browser.find("#inspected", "Showing 40 keys");
        assertThat(browser.driver().switchTo().activeElement()).isEqualTo(more);

        WebElement link = browser.find("#items a", "stock/a135");
        browser.driver().executeScript("arguments[0].scrollIntoView({block: 'center'})", link);
        String inList = position();
        link.click();
        browser.find("#entity-title", "stock/a135");
        browser.await(FOCUS + ".id == 'inspector'");

        String atTop = position();
        for (String control : List.of("Timeline", "Refresh", "Timers")) {
            WebElement element = browser.find("#inspector :is(a, button)", control);
            element.sendKeys(Keys.ENTER);
            awaitRead();
            assertThat(browser.driver().switchTo().activeElement()).isEqualTo(element);
            assertThat(position()).isEqualTo(atTop);
        }

        browser.eval("history.go(-3)");
        browser.find("#inspected", "Showing 40 keys");
        await(() -> assertThat(position()).isEqualTo(inList));
    }

    @Test
    void aTimelineShowsWhatADeclinedCommandHasRepliedAndSent() throws IOException {
        scene.submit(new Stock.Add("tea", 3));
        open("#view=entity&kind=stock&key=tea");
        scene.submit(new Stock.Add("tea", 2));
        scene.submit(new Stock.Take("tea", 9, "o2"));
        scene.submit(new Order.Place("o3", "tea", 8));

        browser.click("#entity-views a", "Timeline");
        awaitRead();
        assertThat(browser.texts("#entity-parts tr:first-child .value"))
                .as("the state")
                .containsExactly("5");

        refreshUntil(ROWS, "order/o3");
        assertThat(browser.texts("#items [data-label=Result]").subList(0, 2))
                .satisfiesExactly(
                        message -> assertThat(message).contains("sent to order/o3", "REFUSED"),
                        command -> assertThat(command).contains("reply 5", "sent to order/o2"));
        byte[] forTheManual = browser.find("#inspector").getScreenshotAs(OutputType.BYTES);
        Files.write(Files.createDirectories(PICTURES).resolve("inspector.png"), forTheManual);
    }

    @Test
    void theFirstScreenNamesATableAndAnOutboxThatLag() throws IOException {
        scene.submit(new Stock.Add("salt", 1));
        open("#view=timeline&kind=stock&key=salt");
        refreshUntil(ROWS, "Add");
        scene.model.execute("ALTER TABLE stock RENAME state TO hidden");
        try {
            scene.submit(new Stock.Add("salt", 1));
            scene.submit(new Order.Move("slow", Order.Status.PLACED));
            refreshUntil("#timeline-lag", "lacks the newest decisions");

            open("");
            browser.find("#health", "Lagging: stock, orders");
            assertThat(browser.driver().getTitle()).contains("Lagging: stock, orders");
            assertThat(browser.texts("#lags li"))
                    .anyMatch(
                            text -> text.matches("The table stock is \\d+ entr\\w+ behind, by .*"))
                    .anyMatch(text -> text.startsWith("The outbox orders is 1 event behind, by"));
            picture("lag");
            browser.resize(390, 800);
            picture("lag-390");
        } finally {
            scene.model.execute("ALTER TABLE stock RENAME hidden TO state");
            scene.accepted.add("slow");
        }
        browser.find("#health[data-state=healthy]");
        open("#view=timeline&kind=stock&key=salt");
        refreshUntil(ROWS + ":nth-child(2)", "Add");
        assertThat(browser.texts("#timeline-lag")).isEmpty();
    }

    @Test
    void theButtonsRetryAndDropDeadLetters() throws IOException {
        List<String> orders = List.of("dead1", "dead2", "dead3", "dead4");
        orders.forEach(key -> scene.submit(new Order.Move(key, Order.Status.PLACED)));
        open("#view=dead-letters&name=orders");
        refreshUntil("#inspected", "Showing 4 of 4");
        scene.accepted.addAll(orders);
        picture("dead-letters");
        browser.resize(390, 800);
        picture("dead-letters-390");

        browser.doubleClick("#items [aria-label^=Retry]");
        assertThat(browser.find("#inspected", "Retried dead letter").getText()).contains("3 of 3");
        assertThat(browser.eval(FOCUS + ".closest('#inspector') != null")).isEqualTo("true");

        browser.click("#items [aria-label^=Drop]");
        browser.driver().switchTo().alert().dismiss();
        browser.click("#items [aria-label^=Drop]");
        browser.driver().switchTo().alert().accept();
        assertThat(browser.find("#inspected", "Dropped dead letter").getText()).contains("2 of 2");

        browser.click("#repairs button", "Retry the dead letters of orders");
        browser.find("#repaired", "retried");
        browser.await("!document.querySelector('#repairs button')");
        assertThat(browser.eval(FOCUS + ".id")).isEqualTo("repairs");
        await(() -> assertThat(scene.delivered).filteredOn(orders::contains).hasSize(3));
    }

    @Test
    void aButtonRefillsATableThatAnotherGroupHasWritten() {
        var table = StateTable.of("copy", Order.class, scene.model.source());
        scene.model.execute(
                """
                CREATE TABLE copy (LIKE stock INCLUDING ALL);
                INSERT INTO copy (key, state) VALUES ('theirs', '{}');
                INSERT INTO ringfence_table_position
                  SELECT (jsonb_populate_record(p, jsonb_build_object(
                    'name', replace(name, 'stock', 'copy'), 'table_name', 'copy', 'kind', 'order',
                    'position', position || '{"owner": "other"}'))).*
                  FROM ringfence_table_position p
                """);
        var added =
                scene.hosts.running().stream()
                        .map(host -> host.partitioned(PageScene.SHOP).addTable(table))
                        .toList();
        try {
            open("");
            browser.find("#problems li", "The table copy has stopped in shop-0, shop-1");
            browser.click("#repairs button", "Refill the table copy");
            browser.driver().switchTo().alert().accept();

            browser.find("#repaired", "started 1 refill");
            browser.find("#tables tr", "copy up to date");
            assertThat(scene.model.strings("SELECT key FROM copy"))
                    .contains("o1")
                    .doesNotContain("theirs");
        } finally {
            added.forEach(each -> each.close());
        }
    }

    @Test
    void aPhoneShowsEveryNodeAndWholeKeys() throws IOException {
        browser.resize(390, 800);
        String sticksOut =
                "[...document.querySelectorAll('body, .scroll')].filter(e => e.scrollWidth >"
                        + " e.clientWidth).map(e => e.innerText)";
        open("");
        assertThat(browser.texts("#grid thead b")).containsExactly("r1", "r2", "r3", "r4");
        picture("first-390");
        for (String view : List.of("entries", "entity", "timeline", "keys")) {
            open("#view=" + view + "&kind=stock&key=a100");
            picture(view + "-390");
            assertThat(browser.eval(sticksOut)).isEmpty();
        }
        assertThat(browser.texts("#items a")).contains("stock/a100");
        assertThat(
                        browser.eval(
                                "[...document.querySelectorAll('#items a')].filter(a =>"
                                        + " a.text.length < 20 && a.getClientRects().length > 1)"))
                .as("the keys that wrap")
                .isEmpty();
    }

    @Test
    void theTabOfADeadNodeClaimsNoHealth() throws IOException {
        try (OperatorHttp doomed = scene.serve("r4")) {
            signIn(doomed, "#view=timers");
            browser.find("#health[data-state=healthy]");
            assertThat(browser.driver().getTitle()).contains("any 1 node may fail");
            assertThat(browser.eval(ICON)).doesNotContain("fill='none'");
        }

        browser.find("#banner", "This node does not answer");
        assertThat(browser.driver().getTitle()).matches("No status for [\\d.]+ s – shop");
        assertThat(browser.eval(ICON)).contains("fill='none'");
        assertThat(browser.eval("document.getElementById('banner').getBoundingClientRect().top"))
                .as("the banner is in sight")
                .doesNotStartWith("-");
        picture("dead");
        browser.click("#refresh");
        browser.find("#inspected.bad", "This node does not answer");
    }
}
