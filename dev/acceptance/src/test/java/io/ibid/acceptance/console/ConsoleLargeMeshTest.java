package io.ibid.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A graph of 500 devices. They are not real: the page's {@code fetch} answers {@code GET /api/v5/mesh} with a generated
 * response.
 */
@InBrowser
@Tag("long")
class ConsoleLargeMeshTest {
    /**
     * Fifty shops of ten devices in a ring, two of them linked to the server. Every link to the server carries traffic.
     */
    private static final String GENERATE_MESH = """
            const node = (peerKey, role, status) => ({ peerKey, deviceName: peerKey, role, status, peerMetadata: {}, identityServiceMetadata: {} });
            window.polls = 0;
            function mesh() {
              const nodes = [node('server', 'server', 'self')];
              const links = [];
              polls++;
              for (let i = 0; i < 500; i++) {
                const lag = { commits: 0, documents: (i + polls) % 40 === 0 ? 12 : 0 };
                const isDirect = i % 5 === 0;
                nodes.push({ ...node(`till-${i}`, 'device', isDirect ? 'connected' : 'relayed'), sync: isDirect ? { lag } : null });
                links.push({ from: `till-${i}`, to: `till-${i - (i % 10) + ((i + 1) % 10)}`, transport: 'tls' });
                if (isDirect) links.push({ from: 'server', to: `till-${i}`, transport: 'websocket', lag, sent: polls * 20 * i, received: polls * 300 });
              }
              return { self: 'server', nodes, links };
            }
            const { fetch } = window;
            window.fetch = async (path, options) => (path === 'api/v5/mesh' ? Response.json(mesh()) : fetch(path, options));
            """;

    @Test
    void five_hundred_devices_stay_usable(ConsoleBrowser browser, Site site) {
        browser.open(site, "/none");
        browser.script(GENERATE_MESH);
        browser.driver().executeCdpCommand("Performance.enable", Map.of("timeDomain", "threadTicks"));

        double openMs = mainThreadMs(browser, () -> {
            browser.press("Mesh");
            browser.find(".node");
        });
        assertThat(browser.findAll(".node")).hasSize(501);
        double fiveUpdatesMs = mainThreadMs(browser, () -> browser.script("""
                const end = polls + 5;
                while (polls < end) await new Promise((resolve) => setTimeout(resolve, 200));
                """));
        browser.screenshot("mesh-500");
        assertThat((Long) browser.script("return document.getAnimations().length"))
                .isBetween(1L, 48L);
        assertThat(browser.script("""
                const boxes = [...document.querySelectorAll('.node-card')].map((card) => card.getBoundingClientRect());
                return boxes.filter((a) => boxes.some((b) => a !== b && Math.hypot(a.x - b.x, a.y - b.y) < Math.min(a.width, b.width))).length;
                """)).as("nodes that overlap").isEqualTo(0L);
        double zoomMs = mainThreadMs(browser, () -> browser.press("Zoom in"));
        double searchMs = mainThreadMs(browser, () -> {
            browser.fill("Find a device", "till-437");
            browser.awaitText("1 of 501 match");
        });
        browser.screenshot("mesh-500-found");
        browser.click("[data-peer='till-437']");
        browser.awaitText("Subscriptions");

        System.out.printf(
                "500 devices, CPU time of the page's main thread: open %.0f ms, a second of traffic %.0f ms, zoom %.0f ms, search %.0f ms%n",
                openMs, fiveUpdatesMs / 5, zoomMs, searchMs);
        assertThat(openMs).isLessThan(3000);
        assertThat(fiveUpdatesMs / 5).isLessThan(500);
    }

    /** CPU time, so that other load on the machine does not count. */
    private static double mainThreadMs(ConsoleBrowser browser, Runnable action) {
        double before = taskSeconds(browser);
        action.run();
        browser.script("await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)))");
        return (taskSeconds(browser) - before) * 1000;
    }

    private static double taskSeconds(ConsoleBrowser browser) {
        Map<String, Object> response = browser.driver().executeCdpCommand("Performance.getMetrics", Map.of());
        for (Object each : (Iterable<?>) response.get("metrics")) {
            if (each instanceof Map<?, ?> metric && metric.get("name").equals("TaskDuration")) {
                return ((Number) metric.get("value")).doubleValue();
            }
        }
        throw new AssertionError("Chromium reports no TaskDuration: " + response);
    }
}
