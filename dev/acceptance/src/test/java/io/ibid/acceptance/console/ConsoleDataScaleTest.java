package io.ibid.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Data view at full size. The times are measured inside the page, printed, and need an idle machine. */
@InBrowser
@Tag("long")
@Timeout(1800)
class ConsoleDataScaleTest {
    private static final int DOCUMENTS = 1_000_000;

    /** One each second for an hour. */
    private static final int UPDATES = 3600;

    /** Defines {@code until(test)}, which resolves once a change of the page has made the test true. */
    private static final String UNTIL = """
            const { execute } = await load('api.js');
            const until = (test) => new Promise((resolve) => {
              const check = () => test() && resolve(observer.disconnect());
              const observer = new MutationObserver(check);
              observer.observe(document.body, { subtree: true, childList: true, characterData: true });
              check();
            });
            const painted = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
            const shows = (text) => () => document.querySelector('.data-grid tbody')?.textContent.includes(text);
            """;

    private ConsoleBrowser browser;
    private Site site;
    private DataView data;

    @BeforeEach
    void start(ConsoleBrowser browser, Site site) {
        this.browser = browser;
        this.site = site;
        data = new DataView(browser, site);
    }

    private static String order(int number) {
        return "{\"_id\":\"o%07d\",\"status\":\"open\",\"total\":%d,\"address\":{\"city\":\"Oslo\"}}"
                .formatted(number, number % 997);
    }

    /** Runs an action in the page, and returns the milliseconds until the table is painted with the text. */
    private long timeUntilShown(String action, String text) {
        return (Long) browser.script(UNTIL + "const start = performance.now();" + action + """
                ;
                await until(shows(arguments[0]));
                await painted();
                return Math.round(performance.now() - start);
                """, text);
    }

    @Test
    void a_million_documents_stay_responsive() throws IOException {
        for (int from = 0; from < DOCUMENTS; from += 10_000) {
            data.insert("orders", from, from + 10_000, ConsoleDataScaleTest::order);
        }
        browser.open(site, "/data/none");
        browser.awaitText("This collection has no documents");

        long openMs = timeUntilShown("location.hash = '/data/orders'", "o0000000");
        browser.awaitText("1,000,000 documents");
        long lastMs = timeUntilShown("document.querySelector('[aria-label=\"Last documents\"]').click()", "o0999999");
        long middleMs = timeUntilShown("location.hash = '/data/orders?at=o0500000'", "o0500000");
        data.awaitTop("o0500000");
        for (int top = 500_020; top <= 501_000; top += 20) {
            data.scrollBy(20);
            data.awaitTop("o0" + top);
        }
        assertThat(data.ids()).hasSize(150);

        List<Long> commitMs = Stream.iterate(0, i -> i < 50, i -> i + 1)
                .map(i -> timeUntilShown(
                        "await execute(\"UPDATE orders SET status = :status WHERE _id = 'o0501005'\", { status: arguments[0] })",
                        "step " + i + "."))
                .sorted()
                .toList();
        System.out.printf(
                "open %d ms, last page %d ms, middle %d ms; from sending a commit to its paint: median %d ms, slowest %d ms%n",
                openMs, lastMs, middleMs, commitMs.get(25), commitMs.getLast());

        browser.press("Export");
        browser.choose("Format", "JSON lines");
        browser.press("Export");
        browser.await("progress", () -> browser.find("dialog progress").getDomAttribute("max"));
        awaitEndOfProgress();
        long heapAfterExport = heapBytes();
        Path exported = browser.awaitDownload("orders\\.jsonl");
        System.out.printf("exported %d bytes, with a heap of %d bytes%n", Files.size(exported), heapAfterExport);
        try (Stream<String> lines = Files.lines(exported)) {
            assertThat(lines.count()).isEqualTo(DOCUMENTS);
        }
        assertThat(heapAfterExport).isLessThan(Files.size(exported) / 4);
        assertThat(List.of(openMs, lastMs, middleMs)).allMatch(ms -> ms < 1000);
        assertThat(commitMs.get(25)).isLessThan(200);
    }

    @Test
    void the_data_view_handles_200_000_imported_documents(@TempDir Path folder) throws IOException {
        Path file = Files.write(
                folder.resolve("many.jsonl"),
                IntStream.range(0, 200_000)
                        .mapToObj(ConsoleDataScaleTest::order)
                        .toList());
        browser.open(site, "/data/many");
        browser.press("Import");
        browser.find("dialog input[type=file]").sendKeys(file.toString());
        browser.press("Import");

        browser.find("dialog progress[aria-label=Importing][max]");
        awaitEndOfProgress();
        browser.awaitText("imported 200,000 documents into many");
        data.submit("Done");

        browser.press("total");
        browser.press("Create index");
        browser.awaitNoText("Without an index");
        browser.press("Last documents");
        browser.await("the greatest total", () -> data.ids().contains("o0199399"));
    }

    @Test
    void documents_too_large_for_one_window_are_paged_in_smaller_ones() {
        String text = "x".repeat(1_000_000);
        for (int i = 0; i < 70; i++) {
            data.insert("large", i, i + 1, id -> "{\"_id\":" + id + ",\"text\":\"" + text + "\"}");
        }
        browser.open(site, "/data/large");
        data.awaitTop("0");
        browser.press("Next page");
        data.awaitTop("36");
    }

    @Test
    void an_hour_of_updates_does_not_grow_the_page() {
        data.insert("live", 0, 40, ConsoleDataScaleTest::order);
        browser.open(site, "/data/live?id=o0000001");
        browser.find(".data-pane .json-tree");

        update(0, 200);
        long heapBefore = heapBytes();
        Map<String, Object> domBefore = browser.driver().executeCdpCommand("Memory.getDOMCounters", Map.of());
        update(200, 200 + UPDATES);
        long heapAfter = heapBytes();
        Map<String, Object> domAfter = browser.driver().executeCdpCommand("Memory.getDOMCounters", Map.of());

        System.out.printf(
                "%d updates: heap %d to %d bytes, DOM %s to %s%n", UPDATES, heapBefore, heapAfter, domBefore, domAfter);
        assertThat(heapAfter - heapBefore).isLessThan(1_000_000);
        for (String counter : List.of("nodes", "jsEventListeners")) {
            assertThat((Long) domAfter.get(counter)).as(counter).isLessThan((Long) domBefore.get(counter) + 50);
        }
    }

    /** In parts, because a script has a time limit. */
    private void update(int from, int to) {
        for (int part = from; part < to; part += 25) {
            updateInPage(part, part + 25);
        }
    }

    /** Each update is awaited, so that the page renders all of them. Every tenth also replaces a document. */
    private void updateInPage(int from, int to) {
        browser.script(UNTIL + """
                for (let i = arguments[0]; i < arguments[1]; i++) {
                  if (i % 10 === 0) {
                    await execute('DELETE FROM live WHERE _id = :id', { id: `new${i - 10}` });
                    await execute('INSERT INTO live DOCUMENTS (:new)', { new: { _id: `new${i}`, total: i } });
                  }
                  await execute('UPDATE live SET status = :status WHERE _id = :id', { status: `step ${i}.`, id: `o000000${i % 10}` });
                  await until(shows(`step ${i}.`));
                }
                """, from, to);
    }

    /** Waits for as long as the dialog's progress bar keeps moving. */
    private void awaitEndOfProgress() {
        Supplier<Object> progress =
                () -> browser.script("return document.querySelector('dialog progress')?.value ?? 'ended'");
        for (Object seen = progress.get(); !seen.equals("ended"); seen = progress.get()) {
            Object before = seen;
            LockSupport.parkNanos(200_000_000);
            browser.await("progress", () -> !progress.get().equals(before));
        }
    }

    private long heapBytes() {
        browser.driver().executeCdpCommand("HeapProfiler.collectGarbage", Map.of());
        return ((Number) browser.driver()
                        .executeCdpCommand("Runtime.getHeapUsage", Map.of())
                        .get("usedSize"))
                .longValue();
    }
}
