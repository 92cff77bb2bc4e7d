package io.ibid.bench;

import com.sun.management.OperatingSystemMXBean;
import io.ibid.runtime.version.Release;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fills in the Markdown of docs/performance*.md. People write the text, and the first three columns of each table: the
 * name of a measurement, its work and its unit. All further cells and the row {@code Run} are replaced together, so the
 * command cannot mix runs. Goals are left to the {@link Report}.
 */
final class Page {
    static final String NOT_MEASURED = "not measured";

    private static final String RUN = "| Run |";
    private static final String TABLE_HEAD = "| Benchmark | Work | Unit |";
    private static final int WRITTEN_COLUMNS = 3;

    private Page() {}

    static boolean isPage(String text) {
        return text.contains("\n" + RUN) && text.contains("\n" + TABLE_HEAD);
    }

    static String fill(String page, String run, List<Measurement> measurements) {
        StringBuilder filled = new StringBuilder();
        List<String> columns = List.of();
        for (String line : page.lines().toList()) {
            if (line.startsWith(TABLE_HEAD)) {
                columns = cells(line);
            } else if (!line.startsWith("|")) {
                columns = List.of();
            }
            if (line.startsWith(RUN)) {
                filled.append(RUN).append(' ').append(run).append(" |");
            } else if (!columns.isEmpty() && line.startsWith("| `")) {
                filled.append(row(cells(line), columns, measurements));
            } else {
                filled.append(line);
            }
            filled.append('\n');
        }
        return filled.toString();
    }

    /** Returns the first cell of the page that is in a row of this benchmark and in this column. */
    static String read(String page, String benchmark, String column) {
        List<String> columns = List.of();
        for (String line : page.lines().toList()) {
            if (line.startsWith(TABLE_HEAD)) {
                columns = cells(line);
            } else if (line.startsWith("| `" + benchmark + "` |") && columns.contains(column)) {
                return cells(line).get(columns.indexOf(column));
            }
        }
        throw new IllegalArgumentException("no table has the row " + benchmark + " and the column " + column);
    }

    private static List<String> cells(String line) {
        return Stream.of(line.substring(1).split("\\|")).map(String::strip).toList();
    }

    private static String row(List<String> old, List<String> columns, List<Measurement> measurements) {
        List<String> cells = new ArrayList<>(old.subList(0, WRITTEN_COLUMNS));
        String name = cells.getFirst().replace("`", "");
        List<Measurement> ofUnit = measurements.stream()
                .filter(one -> one.unit().equals(cells.getLast()))
                .toList();
        for (String column : columns.subList(WRITTEN_COLUMNS, columns.size())) {
            cells.add(cell(column, name, ofUnit).orElse(NOT_MEASURED));
        }
        return cells.stream().collect(Collectors.joining(" | ", "| ", " |"));
    }

    /** Returns the text of a cell. A column shows the row's first reference unless it names another. */
    private static Optional<String> cell(String column, String name, List<Measurement> lines) {
        String encrypted = StoreVariant.ENCRYPTED.name(name);
        return switch (column) {
            case "Ibid", "RocksDB" -> find(lines, name, null).map(Page::value);
            case "Ratio" -> find(lines, name, null).map(Page::ratio);
            case "Sorted files" ->
                find(lines, StoreVariant.SORTED.name(name), null).map(Page::value);
            case "With a key" -> find(lines, encrypted, null).map(Page::value);
            case "Over RocksDB" -> find(lines, encrypted, StoreVariant.BASELINE).map(Page::ratio);
            case "Over SQLite" -> find(lines, encrypted, "sqlite").map(Page::ratio);
            case "RxDB", "PouchDB", "Yjs" ->
                find(lines, name, column.toLowerCase(Locale.ROOT)).map(one -> number(one.referenceValue()));
            case "Yjs with fsync" -> find(lines, name, "yjs-fsync").map(one -> number(one.referenceValue()));
            default -> find(lines, name, null).map(one -> number(one.referenceValue()));
        };
    }

    private static Optional<Measurement> find(List<Measurement> lines, String name, @Nullable String reference) {
        return lines.stream()
                .filter(one -> one.bench().equals(name)
                        && (reference == null || one.reference().equals(reference)))
                .findFirst();
    }

    private static String ratio(Measurement one) {
        return number(one.ratio())
                + (one.ratioMin() < one.ratioMax()
                        ? " (" + number(one.ratioMin()) + " to " + number(one.ratioMax()) + ")"
                        : "");
    }

    private static String value(Measurement one) {
        return number(one.value());
    }

    /** Formats a value with three significant digits. */
    private static String number(double value) {
        if (!Double.isFinite(value)) {
            return NOT_MEASURED;
        }
        BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(3));
        return value < 1_000
                ? rounded.stripTrailingZeros().toPlainString()
                : String.format(Locale.ROOT, "%,d", rounded.longValue());
    }

    /** @param folder on the disk that is measured */
    static String describeRun(Path folder, Duration taken) throws IOException {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        return String.format(
                Locale.ROOT,
                "Ibid %s on %s, in %d minutes. JDK %s; %s with %s; %d cores (%s) and %d GiB of memory.",
                Release.VERSION,
                LocalDate.now(ZoneOffset.UTC),
                taken.plusSeconds(30).toMinutes(),
                System.getProperty("java.version"),
                system.getName(),
                Files.getFileStore(folder).type(),
                system.getAvailableProcessors(),
                processor(),
                Math.round(system.getTotalMemorySize() / (double) (1L << 30)));
    }

    private static String processor() throws IOException {
        Path info = Path.of("/proc/cpuinfo");
        return (Files.isReadable(info) ? Files.readAllLines(info) : List.<String>of())
                .stream()
                        .filter(line -> line.startsWith("model name"))
                        .map(line -> line.substring(line.indexOf(':') + 1).strip())
                        .findFirst()
                        .orElse(System.getProperty("os.arch"));
    }
}
