package io.ibid.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Draws the headline figures of docs/performance*.md as bars. Each panel shows one row of a table, so only figures of
 * the same run share a scale.
 */
final class SpeedChart {
    private static final String FILE = "images/speed.svg";
    private static final String JVM = "performance.md";
    private static final String NATIVE = "performance-native.md";
    private static final String WEB = "performance-web.md";

    private static final List<Bar> JVM_BARS =
            List.of(new Bar("Ibid, lite", "Sorted files"), new Bar("Ibid, RocksDB", "RocksDB"));
    private static final List<Bar> NATIVE_BARS = List.of(new Bar("Ibid"), new Bar("RxDB"), new Bar("Yjs"));
    private static final List<Bar> WEB_BARS = List.of(new Bar("Ibid"), new Bar("RxDB"), new Bar("PouchDB"));
    private static final List<Panel> PANELS = List.of(
            new Panel("Native library: first sync of 10,000 documents", NATIVE, "native/first-10k", NATIVE_BARS),
            new Panel("Native library: an update reaches a peer", NATIVE, "native/update", NATIVE_BARS),
            new Panel("Chromium: first sync of 10,000 documents", WEB, "web/first-10k", WEB_BARS),
            new Panel("Chromium: reload with 10,000 documents", WEB, "web/reload-10k", WEB_BARS),
            new Panel("Fresh JVMs: first sync of 10,000 documents", JVM, "cold/first-10k", JVM_BARS),
            new Panel("Fresh JVMs: an update reaches a peer", JVM, "cold/update", JVM_BARS));

    private static final int FIRST_PANEL_Y = 92;
    private static final int LINE_HEIGHT = 21;
    private static final int PANEL_GAP = 14;
    private static final int BAR_X = 114;
    private static final int LONGEST_BAR = 205;

    private record Bar(String label, String column) {
        Bar(String column) {
            this(column, column);
        }
    }

    private record Panel(String title, String page, String benchmark, List<Bar> bars) {}

    private SpeedChart() {}

    /** Redraws the chart of the manual that holds this page. A copy of the page in another folder has no chart. */
    static void redrawBeside(Path page) throws IOException {
        Path chart = page.resolveSibling(FILE);
        if (Files.exists(chart)) {
            Files.writeString(chart, draw(page.resolveSibling(".")));
        }
    }

    /** Returns the SVG for the pages in this folder. */
    static String draw(Path docs) throws IOException {
        List<String> lines = new ArrayList<>();
        int y = FIRST_PANEL_Y;
        for (Panel panel : PANELS) {
            lines.add("");
            lines.add("  <g transform=\"translate(0 %s)\">".formatted(y));
            lines.add("    <text class=\"name\" x=\"10\">%s</text>".formatted(panel.title()));
            lines.addAll(bars(panel, Files.readString(docs.resolve(panel.page()))));
            lines.add("  </g>");
            y += (1 + panel.bars().size()) * LINE_HEIGHT + PANEL_GAP;
        }
        return frame(y - LINE_HEIGHT, lines);
    }

    private static String frame(int height, List<String> panels) {
        return """
                <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 400 %1$s" width="480" height="%2$s" role="img">
                  <!-- SpeedChart generates this file from the tables of docs/performance*.md. -->
                  <title>The times of a first sync, an update and a reload, beside those of other databases</title>
                  <style>
                    svg { --page: #ffffff; --text: #1f2328; --note: #59636e; --blue: #0860ca }
                    @media (prefers-color-scheme: dark) {
                      svg { --page: #0d1117; --text: #f0f6fc; --note: #a5aeb9; --blue: #79c0ff }
                    }
                    svg { font: 14px Helvetica, Arial, sans-serif; fill: var(--text) }
                    .page { fill: var(--page) }
                    .name { font-weight: bold }
                    .note { fill: var(--note) }
                    .ibid { fill: var(--blue) }
                    .reference { fill: #818b98 }
                  </style>
                  <rect class="page" width="400" height="%1$s" rx="8"/>
                  <text class="note" x="10" y="24">Shorter is faster, and each group has its own scale.</text>
                  <text class="note" x="10" y="42">Ibid fsyncs every commit. Beside the native library,</text>
                  <text class="note" x="10" y="60">RxDB and Yjs run in Node, with their data in memory.</text>
                %3$s
                </svg>
                """.formatted(height, height * 480 / 400, String.join("\n", panels));
    }

    private static List<String> bars(Panel panel, String page) {
        String unit = Page.read(page, panel.benchmark(), "Unit");
        List<String> figures = panel.bars().stream()
                .map(bar -> Page.read(page, panel.benchmark(), bar.column()))
                .toList();
        double greatest = figures.stream().mapToDouble(SpeedChart::value).max().orElseThrow();
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < figures.size(); i++) {
            String label = panel.bars().get(i).label();
            String figure = figures.get(i);
            long width = greatest == 0 ? 0 : Math.round(LONGEST_BAR * value(figure) / greatest);
            int y = (i + 1) * LINE_HEIGHT;
            lines.add("    <text x=\"10\" y=\"%s\">%s</text>".formatted(y, label));
            lines.add("    <rect class=\"%s\" x=\"%s\" y=\"%s\" width=\"%s\" height=\"14\"/>"
                    .formatted(label.startsWith("Ibid") ? "ibid" : "reference", BAR_X, y - 12, width));
            lines.add("    <text x=\"%s\" y=\"%s\">%s</text>"
                    .formatted(BAR_X + width + 6, y, figure.equals(Page.NOT_MEASURED) ? figure : figure + " " + unit));
        }
        return lines;
    }

    private static double value(String figure) {
        return figure.equals(Page.NOT_MEASURED) ? 0 : Double.parseDouble(figure.replace(",", ""));
    }
}
