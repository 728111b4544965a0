package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.ringfence.Eventually;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.UnexpectedAlertBehaviour;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.remote.CommandInfo;
import org.openqa.selenium.remote.HttpCommandExecutor;
import org.openqa.selenium.remote.RemoteWebDriver;
import org.openqa.selenium.remote.http.HttpClient;
import org.openqa.selenium.remote.http.HttpMethod;

/**
 * A headless Chromium that is operated as a user operates it, with the mouse, the keyboard and the
 * history. Selectors are those of CSS. An action waits until its element is visible.
 */
public final class Browser implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String DEVTOOLS = "devtools";
    private static final String VISIBLE =
            "[...document.querySelectorAll(arguments[0])].filter(e => e.checkVisibility())";
    private static final String TEXT = "e.innerText.replace(/\\s+/g, ' ').trim()";

    private final ChromeDriverService service;
    private final Driver driver;

    private static final class Driver extends RemoteWebDriver {
        Driver(ChromeDriverService service, ChromeOptions options) {
            super(executor(service), options);
        }

        private static HttpCommandExecutor executor(ChromeDriverService service) {
            var command = new CommandInfo("/session/:sessionId/goog/cdp/execute", HttpMethod.POST);
            HttpClient http = HttpClient.Factory.createDefault().createClient(service.getUrl());
            return new HttpCommandExecutor(http, Map.of(DEVTOOLS, command), service.getUrl());
        }

        void devTools(String method, Map<String, ?> parameters) {
            execute(DEVTOOLS, Map.of("cmd", method, "params", parameters));
        }
    }

    private Browser(ChromeDriverService service, Driver driver) {
        this.service = service;
        this.driver = driver;
    }

    /** Starts a browser of 1,200 by 800 pixels. Skips the test if none is installed. */
    public static Browser start() throws IOException {
        Optional<Path> chromium = onPath("chromium", "chromium-browser", "google-chrome");
        Optional<Path> chromedriver = onPath("chromedriver");
        assumeThat(chromium).as("this test needs Chromium").isPresent();
        assumeThat(chromedriver).as("this test needs chromedriver").isPresent();
        ChromeDriverService service =
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(chromedriver.orElseThrow().toFile())
                        .usingAnyFreePort()
                        .withTimeout(TIMEOUT)
                        .build();
        service.start();
        try {
            Browser browser =
                    new Browser(service, new Driver(service, options(chromium.orElseThrow())));
            browser.resize(1_200, 800);
            return browser;
        } catch (RuntimeException e) {
            service.stop();
            throw e;
        }
    }

    private static Optional<Path> onPath(String... names) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .flatMap(directory -> Stream.of(names).map(name -> Path.of(directory, name)))
                .filter(Files::isExecutable)
                .findFirst();
    }

    private static ChromeOptions options(Path chromium) {
        ChromeOptions options = new ChromeOptions().setBinary(chromium.toFile());
        options.addArguments(
                "--headless",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--disable-quic",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--no-first-run",
                "--hide-scrollbars",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.*");
        // Chromium does not start its sandbox as root.
        if (System.getProperty("user.name").equals("root")) options.addArguments("--no-sandbox");
        options.setUnhandledPromptBehaviour(UnexpectedAlertBehaviour.IGNORE);
        options.setCapability(ChromeOptions.LOGGING_PREFS, Map.of(LogType.BROWSER, "SEVERE"));
        return options;
    }

    /** Selenium's driver, for whatever this class lacks: the history, tabs, dialogs, the title. */
    public RemoteWebDriver driver() {
        return driver;
    }

    public void resize(int width, int height) {
        driver.devTools(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** Prefers the colour scheme "light" or "dark". */
    public void prefer(String scheme) {
        Map<String, String> feature = Map.of("name", "prefers-color-scheme", "value", scheme);
        driver.devTools("Emulation.setEmulatedMedia", Map.of("features", List.of(feature)));
    }

    public void open(String url) {
        driver.get(url);
    }

    public void reload() {
        driver.navigate().refresh();
    }

    /** The first visible element that matches. */
    public WebElement find(String selector) {
        return find(selector, "");
    }

    /** The first visible element that matches, and whose text contains {@code text}. */
    public WebElement find(String selector, String text) {
        String script = "return " + VISIBLE + ".find(e => " + TEXT + ".includes(arguments[1]))";
        WebElement[] found = {null};
        until(
                "the page shows " + selector + " with '" + text + "'",
                () ->
                        (found[0] = (WebElement) driver.executeScript(script, selector, text))
                                != null);
        return found[0];
    }

    public void click(String selector) {
        find(selector).click();
    }

    public void click(String selector, String text) {
        find(selector, text).click();
    }

    public void doubleClick(String selector) {
        new Actions(driver).doubleClick(find(selector)).perform();
    }

    /** Replaces the text of a field. The keys may include {@link Keys#ENTER}. */
    public void type(String selector, CharSequence... keys) {
        WebElement field = find(selector);
        field.clear();
        field.sendKeys(keys);
    }

    /** Presses keys wherever the focus is. */
    public void press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    /** The texts of the visible elements that match now, with whitespace collapsed. */
    public List<String> texts(String selector) {
        Object texts =
                driver.executeScript("return " + VISIBLE + ".map(e => " + TEXT + ")", selector);
        return ((List<?>) texts).stream().map(String::valueOf).toList();
    }

    /** The value of a JavaScript expression, as text. */
    public String eval(String expression) {
        return (String) driver.executeScript("return String(" + expression + ")");
    }

    /** Waits until a JavaScript expression is true. */
    public void await(String condition) {
        until(condition, () -> eval("Boolean(" + condition + ")").equals("true"));
    }

    private void until(String claim, BooleanSupplier condition) {
        try {
            Eventually.await(() -> assertThat(condition.getAsBoolean()).isTrue());
        } catch (AssertionError e) {
            throw new AssertionError("not in time: " + claim + "\n" + situation(), e);
        }
    }

    /** Exceptions and console errors since the last call, except those of failed requests. */
    public List<String> errors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .map(LogEntry::getMessage)
                .filter(message -> !message.contains("Failed to load resource"))
                .toList();
    }

    /** Writes a PNG file of the viewport. */
    public void screenshot(Path file) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
    }

    private String situation() {
        return driver.getCurrentUrl() + "\n" + eval("document.body.innerText") + "\n" + errors();
    }

    @Override
    public void close() {
        try {
            driver.quit();
        } finally {
            service.stop();
        }
    }
}
