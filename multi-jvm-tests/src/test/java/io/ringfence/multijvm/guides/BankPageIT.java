package io.ringfence.multijvm.guides;

import static io.ringfence.multijvm.guides.BankProcesses.sum;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.http.Browser;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/** The page of {@code examples/bank} in a browser. Each test has accounts of its own. */
@Tag("release")
class BankPageIT {
    private static final String RESULTS = "#transfers span";

    /** The bank gets the next transfer, but the page does not get the response. */
    private static final String LOSE_A_RESPONSE =
            """
            const real = fetch;
            window.fetch = async (path, options) => {
              const response = await real(path, options);
              if (path !== "transfer") return response;
              window.fetch = real;
              throw new DOMException("signal timed out", "TimeoutError");
            };
            """;

    /** A busy machine may need more than the default of 20 seconds. */
    private static final String LONG_DEADLINE =
            """
            document.forms.transfer.insertAdjacentHTML(
              "beforeend", "<input type=hidden name=seconds value=3600>");
            """;

    private static BankProcesses bank;
    private static Browser browser;

    @BeforeAll
    static void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path root) throws IOException {
        browser = Browser.start();
        bank = new BankProcesses(root);
        bank.startDemo(1, 2);
    }

    @AfterAll
    static void stop() {
        if (bank != null) bank.close();
        if (browser != null) browser.close();
    }

    @BeforeEach
    void openThePage() {
        browser.resize(1_200, 800);
        browser.open(bank.pageUrl());
        browser.eval("sessionStorage.clear()");
        browser.reload();
        browser.find("#total", "Total");
    }

    @AfterEach
    void thePageHasThrownNothing() {
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void aDoubleClickPaysOnceAndANewTransferPaysAgain() {
        fill("a1", "a51", "100");

        browser.doubleClick("#send");
        browser.find(RESULTS, "done");
        browser.click("#send");

        assertThat(browser.texts(RESULTS)).containsExactly("done");
        assertPaid("a1", 100, 1);

        browser.click("#another");
        browser.press(Keys.ENTER);

        awaitResults("done,done");
        assertPaid("a1", 100, 2);
    }

    @Test
    void aRetryAfterALostResponsePaysOnce() {
        fill("a2", "a52", "100");
        browser.driver().executeScript(LOSE_A_RESPONSE);

        browser.click("#send");

        awaitResults("done");
        assertThat(browser.eval("fetch")).contains("native code");
        assertPaid("a2", 100, 1);
    }

    @Test
    void aHeldTransferKeepsItsButtonThroughAReloadAndIsApprovedWithTheKeyboard() {
        browser.driver().executeScript(LONG_DEADLINE);
        fill("a3", "a53", "60000");
        browser.press(Keys.ENTER);
        browser.find("#transfers button", "Approve");

        browser.reload();
        browser.find("#transfers button", "Approve");
        browser.click("#transfer [name=cents]");
        browser.press(Keys.TAB, Keys.TAB, Keys.TAB, Keys.ENTER);

        awaitResults("done");
        assertThat(browser.texts("#transfers button")).isEmpty();
        assertThat(browser.eval("document.activeElement.textContent"))
                .isEqualTo("60000 cents from a3 to a53");
        assertPaid("a3", 60_000, 1);
    }

    @Test
    void aBadAmountGetsAPlainMessageWhichTheCorrectionClears() {
        for (String cents : new String[] {"100.0", "1e3", "0", "-5", "", "9".repeat(20)}) {
            fill("a4", "a54", cents);
            browser.click("#send");

            assertThat(browser.find("#transfer-error", "must").getText())
                    .isEqualTo("'cents' must be a whole number from 1 to 1000000000");
            assertThat(browser.texts(RESULTS)).isEmpty();
            browser.type("#transfer [name=cents]", "100");
            assertThat(browser.eval("document.querySelector('#transfer-error').textContent"))
                    .isEmpty();
        }
        browser.click("#send");

        awaitResults("done");
        assertPaid("a4", 100, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2027/17/x", "#1 100% ?a=b&c+d <b>é</b>"})
    void anyKeyCanBeOpenedPaidAndInspected(String key) {
        browser.type("#account input", key, Keys.ENTER);
        browser.find("#account-error", "there is no such account");
        browser.click("#open");
        browser.find("#title", key);
        assertThat(browser.eval("document.querySelector('#account-error').textContent")).isEmpty();

        fill("a5", key, "1");
        browser.click("#send");
        browser.click("#accounts a", "a1:");
        browser.find("#title", "of a1");
        browser.click("#accounts a", key + ": 1,000.01");
        browser.reload();

        browser.find("#statement", "1,000.01");
        assertThat(browser.texts("#title")).containsExactly("Statement of " + key);
        assertThat(browser.texts("b")).isEmpty();
        browser.click("#inspect");
        browser.find("body", "100001");
    }

    @Test
    void anOutageIsShownUntilItEndsAndItsTransferPaysOnce() {
        bank.kill(1);
        browser.find("#outage", "does not respond");
        browser.find("#sums.stale");
        fill("a6", "a56", "100");
        browser.click("#send");
        browser.find(RESULTS, "no result yet");

        bank.get("/total");

        awaitResults("done");
        browser.await("!document.querySelector('.stale, #outage:not(:empty)')");
        assertPaid("a6", 100, 1);
    }

    @Test
    void aPhoneShowsThePageWithoutScrollingSideways() {
        browser.resize(390, 800);
        fill("a7", "x".repeat(100), "100");
        browser.click("#send");
        awaitResults("the payee has no account");
        browser.find("#grid", "leader");

        assertThat(browser.eval("document.documentElement.scrollWidth")).isEqualTo("390");
    }

    private static void fill(String from, String to, String cents) {
        browser.type("#transfer [name=account]", from);
        browser.type("#transfer [name=to]", to);
        // Selenium rejects an empty sequence of keys.
        browser.type("#transfer [name=cents]", cents, Keys.END);
    }

    private static void awaitResults(String results) {
        browser.await(
                "[...document.querySelectorAll('%s')].map(e => e.textContent).join() === '%s'"
                        .formatted(RESULTS, results));
    }

    private static void assertPaid(String payer, long cents, int times) {
        assertThat(bank.post(1, "/balance", "account=" + payer))
                .isEqualTo(sum(1, 100_000 - times * cents, times, 0));
    }
}
