package io.ibid.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.openqa.selenium.By;
import org.openqa.selenium.ElementNotInteractableException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/**
 * A headless Chromium that is used as a person would use it. Every lookup waits for its element. An uncaught error, a
 * violation of the Content-Security-Policy or a missing file of the console fails the test.
 */
final class ConsoleBrowser implements AutoCloseable {
    /** Text that runs or loads something, and so fails the test, if a view takes it for markup. */
    static final String HOSTILE = "<img src=x onerror=alert(1)><script>alert(2)</script>\"'`&amp; javascript:alert(3)";

    /** Where screenshots and the processes' folders go. */
    static final Path OUTPUT = Path.of("target", "console").toAbsolutePath();

    private static final Duration PATIENCE = Wait.LIMIT;

    /** Chromium logs every failed request. The views handle failed requests to the API themselves. */
    private static final Pattern FAILED_API_REQUEST =
            Pattern.compile("(?!\\S*/console/)http://127\\.0\\.0\\.1\\S* - Failed to load resource.*");

    /** Finds a visible element by its text or label, in the open dialog if there is one. */
    private static final String FIND_BY_NAME = """
            const [selector, name] = arguments;
            const scope = [...document.querySelectorAll('dialog[open]')].at(-1) ?? document;
            const names = (e) => [e.textContent, e.ariaLabel, ...[...e.labels ?? []].map((label) => label.textContent)];
            return [...scope.querySelectorAll(selector)]
                .find((e) => e.checkVisibility() && !e.disabled && names(e).some((each) => each?.trim() === name));
            """;

    private static final String LOAD_MODULE =
            "const load = async (name) => (await import('./console/main.js')).require(name);";

    private static final String RUN_AXE = """
            // Colours in the middle of a fade are not what a person reads.
            document.getAnimations().filter(({ effect }) => effect.getComputedTiming().endTime < Infinity).forEach((each) => each.finish());
            const { violations } = await axe.run({ preload: false, resultTypes: ['violations'], ...arguments[0] });
            return violations.filter(({ impact }) => impact === 'serious' || impact === 'critical')
                .flatMap(({ id, nodes }) => nodes.map((node) => `${id} at ${node.target}: ${node.failureSummary}`));
            """;

    private final ChromeDriver driver;
    private final Path downloads;

    ConsoleBrowser(Path folder) {
        downloads = folder.resolve("downloads");
        driver = HeadlessChromium.start(downloads);
        driver.manage().timeouts().scriptTimeout(PATIENCE);
    }

    /** Returns the driver, for actions that this class lacks, such as dragging and DevTools commands. */
    ChromeDriver driver() {
        return driver;
    }

    /** Loads a view, such as {@code /data/cars}, signed in with the site's key. */
    void open(Site site, String view) {
        open(site.link(view));
        find(".frame");
    }

    /** Loads a page anew, even if only its fragment differs from the current one. */
    void open(String url) {
        driver.get("about:blank");
        driver.get(url);
    }

    /** The address's fragment, such as {@code #/data/cars}. */
    String fragment() {
        return (String) script("return location.hash");
    }

    WebElement find(String selector) {
        return await(selector, () -> findAll(selector).stream().findFirst().orElse(null));
    }

    /** Does not wait. */
    List<WebElement> findAll(String selector) {
        return driver.findElements(By.cssSelector(selector));
    }

    void click(String selector) {
        clickWhenReady(selector, () -> find(selector));
    }

    /** Clicks the button, link, tab or checkbox with this text or label. */
    void press(String name) {
        clickWhenReady(name, () -> named("button, a, input, summary", name));
    }

    private void clickWhenReady(String what, Supplier<WebElement> element) {
        await("a click on " + what, () -> {
            element.get().click();
            return true;
        });
    }

    /** Replaces the text of the field with this label. */
    void fill(String label, String text) {
        named("input, textarea, [contenteditable]", label).sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.DELETE, text);
    }

    /** Chooses an option, by its text, of the list with this label. */
    void choose(String label, String option) {
        named("select", label).findElements(By.tagName("option")).stream()
                .filter(each -> each.getText().equals(option))
                .findFirst()
                .orElseThrow()
                .click();
    }

    /** Sends keys to the element that has the focus. */
    void type(CharSequence... keys) {
        driver.switchTo().activeElement().sendKeys(keys);
    }

    private WebElement named(String selector, String name) {
        return await("a control named " + name, () -> (WebElement) script(FIND_BY_NAME, selector, name));
    }

    /** The visible text of the page. */
    String text() {
        return (String) script("return document.body.innerText");
    }

    void awaitText(String text) {
        await("the text " + text, () -> text().contains(text));
    }

    void awaitNoText(String text) {
        await("the end of the text " + text, () -> !text().contains(text));
    }

    void awaitGone(String selector) {
        await("the end of " + selector, () -> findAll(selector).isEmpty());
    }

    /**
     * Waits until the probe returns neither null nor false. It is tried again when its element was replaced or covered.
     */
    <T> T await(String what, Supplier<T> probe) {
        long deadlineNs = System.nanoTime() + PATIENCE.toNanos();
        RuntimeException lastFailure = null;
        while (System.nanoTime() - deadlineNs < 0) {
            try {
                T result = probe.get();
                if (result != null && !result.equals(false)) {
                    return result;
                }
            } catch (StaleElementReferenceException | ElementNotInteractableException e) {
                lastFailure = e;
            }
            assertNoErrors();
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
        throw new AssertionError("Waited in vain for " + what + ". The page shows:\n" + text(), lastFailure);
    }

    /**
     * Runs the body of an async function in the page. There, {@code await load('api.js')} returns a module of the
     * console.
     */
    Object script(String body, Object... arguments) {
        return driver.executeScript(LOAD_MODULE + "return (async () => {" + body + "\n})()", arguments);
    }

    /**
     * Waits for a finished download whose name matches the pattern. The caller deletes it if the name may come again.
     */
    Path awaitDownload(String namePattern) {
        return await("the download " + namePattern, () -> {
            String[] names = downloads
                    .toFile()
                    .list((folder, name) -> name.matches(namePattern) && !name.endsWith(".crdownload"));
            return names == null || names.length == 0 ? null : downloads.resolve(names[0]);
        });
    }

    /** Sets the system's theme, {@code light} or {@code dark}. */
    void useTheme(String theme) {
        driver.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", theme))));
    }

    void resize(int width, int height) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /**
     * Fails if axe-core has a serious or critical finding. Only colours differ in the dark theme, so only contrast is
     * checked there again.
     */
    void assertAccessible() {
        if (script("return window.axe === undefined").equals(true)) {
            driver.executeScript(axeSource());
        }
        assertNoFindings("dark", Map.of("runOnly", List.of("color-contrast", "link-in-text-block")));
        assertNoFindings("light", Map.of());
    }

    private void assertNoFindings(String theme, Map<String, ?> options) {
        useTheme(theme);
        find("html[data-theme=" + theme + "]");
        assertThat((List<?>) script(RUN_AXE, options))
                .as("the findings of axe-core at %s in the %s theme", fragment(), theme)
                .isEmpty();
    }

    private static String axeSource() {
        try (InputStream in = ConsoleBrowser.class.getResourceAsStream("/axe.min.js")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes {@code target/console/NAME.png}. */
    void screenshot(String name) {
        try {
            Files.write(OUTPUT.resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the page's errors since the last call, which then no longer fail the test. */
    List<String> takeErrors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .map(LogEntry::getMessage)
                .filter(FAILED_API_REQUEST.asMatchPredicate().negate())
                .toList();
    }

    private void assertNoErrors() {
        assertThat(takeErrors()).as("the errors of the page").isEmpty();
    }

    /** Prepares a test. */
    void reset() {
        resize(1280, 800);
        useTheme("light");
    }

    /** Ends a test: clears the page's keys and settings, and fails if the page had an error. */
    void leavePage() {
        script("if (location.protocol === 'http:') { sessionStorage.clear(); localStorage.clear(); }");
        driver.get("about:blank");
        assertNoErrors();
    }

    @Override
    public void close() {
        driver.quit();
    }
}
