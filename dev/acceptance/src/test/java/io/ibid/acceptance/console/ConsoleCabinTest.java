package io.ibid.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.Launched;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.interactions.PointerInput;

/** A visit to {@code ibid demo --radio}, by the link that it prints. */
@InBrowser
@Tag("long")
class ConsoleCabinTest {
    private static final String AGREED = "All four tablets agree";

    @Test
    void a_person_moves_attendants_out_of_range_and_back(ConsoleBrowser browser, @TempDir Path folder)
            throws Exception {
        List<String> command = Launched.ibid("-Xmx256m", "-XX:+UseSerialGC", "-Djava.io.tmpdir=" + folder);
        command.addAll(List.of("demo", "--radio"));
        Path log = folder.resolve("demo.log");
        Process demo = new ProcessBuilder(command).redirectError(log.toFile()).start();
        try {
            String link = demo.inputReader()
                    .lines()
                    .filter(line -> line.contains("/#key="))
                    .findFirst()
                    .orElse("");
            assertThat(link).as(Files.readString(log)).isNotEmpty();
            browser.open(link.strip());
            browser.awaitText("Simulated radio");
            browser.awaitText(AGREED);
            browser.screenshot("cabin");
            leaveAndReturnByMouse(browser);
            leaveByTouchAndReturnByKeyboard(browser);
        } finally {
            demo.destroy();
            demo.waitFor();
        }
        assertThat(folder).isDirectoryNotContaining("glob:**/ibid-demo-*");
    }

    private static void leaveAndReturnByMouse(ConsoleBrowser browser) {
        dragOutOfRange(browser, PointerInput.Kind.MOUSE, 200);
        browser.awaitText("Economy is out of range");
        browser.press("Take an order as Purser");
        browser.press("Take an order as Economy");
        browser.click(".cabin-tablet:last-child li:last-child button");
        awaitCount(browser, ".cabin-order.here", 20);
        awaitCount(browser, ".cabin-order.missing", 4);
        awaitCount(browser, ".cabin-order.served", 1);
        browser.assertAccessible();
        browser.useTheme("dark");
        browser.screenshot("cabin-apart");

        new Actions(browser.driver()).dragAndDropBy(economy(browser), -200, 0).perform();
        browser.awaitText(AGREED);
        awaitCount(browser, ".cabin-order.here", 24);
        awaitCount(browser, ".cabin-order.served", 4);
    }

    private static void leaveByTouchAndReturnByKeyboard(ConsoleBrowser browser) {
        browser.useTheme("light");
        browser.resize(390, 800);
        dragOutOfRange(browser, PointerInput.Kind.TOUCH, 70);
        browser.press("Take an order as Purser");
        awaitCount(browser, ".cabin-order.missing", 1);
        browser.screenshot("cabin-narrow");
        assertThat(browser.script("return document.querySelector('.cabin').scrollWidth <= innerWidth"))
                .isEqualTo(true);

        economy(browser).sendKeys(Keys.PAGE_DOWN, Keys.ARROW_LEFT, Keys.ARROW_LEFT);
        browser.awaitText(AGREED);
        awaitCount(browser, ".cabin-order.here", 28);
    }

    private static WebElement economy(ConsoleBrowser browser) {
        return browser.find("[aria-label='Position of Economy']");
    }

    private static void dragOutOfRange(ConsoleBrowser browser, PointerInput.Kind pointer, int pixels) {
        new Actions(browser.driver())
                .setActivePointer(pointer, pointer.name())
                .dragAndDropBy(economy(browser), pixels, 0)
                .perform();
        browser.find(".cabin-marker.alone");
    }

    private static void awaitCount(ConsoleBrowser browser, String selector, int count) {
        browser.await(count + " of " + selector, () -> browser.findAll(selector).size() == count);
    }
}
