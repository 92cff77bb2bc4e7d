package io.ibid.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** {@code import --dates}. In the tables, ~ separates the cells of the column {@code d}. */
class DateImportTest {
    private static TestDatabase db;
    private static int collections;

    private final String collection = "c" + collections++;

    @BeforeAll
    static void open(@TempDir Path folder) {
        db = new TestDatabase(folder);
    }

    @AfterAll
    static void close() {
        db.close();
    }

    private void importFile(String name, String content, String... options) throws IOException {
        String[] arguments = Stream.concat(Stream.of("--collection=" + collection), Stream.of(options))
                .toArray(String[]::new);
        ImportChoice choice = new ImportChoice();
        new CommandLine(choice).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments);
        db.importFile(db.write(name, content), choice.options(null));
    }

    private void importCells(String cells, String... options) throws IOException {
        StringBuilder table = new StringBuilder("_id;d\n");
        int id = 10_000;
        for (String cell : cells.split("~", -1)) {
            table.append("r" + id++ + ";" + cell + "\n");
        }
        importFile("f.csv", table.toString(), options);
    }

    private String select(String expression) {
        return db.run("SELECT ifmissing(" + expression + ", '') AS v FROM " + collection + " ORDER BY _id").stream()
                .map(row -> row.get("v") instanceof Value.Text(String text) ? text : Json.write(row.get("v")))
                .collect(Collectors.joining("~"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "14.03.2026",
                "14. 3. 2026",
                "14/03/2026",
                "14-03-2026",
                "3/14/2026",
                "2026/03/14",
                "2026-3-14",
                "2026. 03. 14.",
                "20260314",
                "14 Mar 2026",
                "14-MAR-2026",
                "14MAR2026",
                "2026-Mar-14",
                "Mar. 14, 2026",
                "Saturday, March 14th, 2026",
                "14th of March 2026",
                "Sa., 14. März 2026",
                "14. Mrz 2026",
                "14 mars 2026",
                "sábado, 14 de marzo de 2026",
                "14 марта 2026",
                "2026年3月14日",
                "\"14.03.2026\"",
                "14\u00A0Mar\u00A02026",
                "\u200E3/\u200E14/\u200E2026"
            })
    void a_day_is_read_in_each_spelling(String cell) throws IOException {
        importCells(cell, "--types", "--dates=d");
        assertThat(select("d")).isEqualTo("2026-03-14");
        assertThat(db.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', textBlock = """
            d                 ¦ 02.11.2026~~14.03.2026                 ¦ 2026-11-02~~2026-03-14
            d                 ¦ 2/11/2026~3/14/2026~2026-01-02         ¦ 2026-02-11~2026-03-14~2026-01-02
            d                 ¦ 01/01/2026~2/2/2026                    ¦ 2026-01-01~2026-02-02
            d                 ¦ ~                                      ¦ ~
            d:MDY             ¦ 02/11/2026~3 Apr 2026~2026-01-02       ¦ 2026-02-11~2026-04-03~2026-01-02
            d                 ¦ 3/14/49~1/2/50~14-Mar-26               ¦ 2049-03-14~1950-01-02~2026-03-14
            d:dmy:1930        ¦ 14.03.30~29.02.00                      ¦ 1930-03-14~2000-02-29
            d:ymd             ¦ 26/03/14~26-Mar-15                     ¦ 2026-03-14~2026-03-15
            d                 ¦ 14.03.2026 9:05~15.03.2026             ¦ 2026-03-14T09:05:00.000~2026-03-15T00:00:00.000
            d                 ¦ 3/14/2026 12:05 AM~3/14/2026 12 p.m.   ¦ 2026-03-14T00:05:00.000~2026-03-14T12:00:00.000
            d                 ¦ Mar 14, 2026 at 2:30:15\u202FPM        ¦ 2026-03-14T14:30:15.000
            d                 ¦ 14.3.2026 14.30.15,5                   ¦ 2026-03-14T14:30:15.500
            d                 ¦ 2026-03-14 00:30:00.123456+01          ¦ 2026-03-13T23:30:00.123Z
            d                 ¦ Sat, 14 Mar 2026 10:30:00 GMT          ¦ 2026-03-14T10:30:00.000Z
            d                 ¦ Sat Mar 14 2026 10:30 GMT+0530 (India) ¦ 2026-03-14T05:00:00.000Z
            d                 ¦ 2026/03/14 2:30:00 PM GMT-5            ¦ 2026-03-14T19:30:00.000Z
            d                 ¦ 2026/03/14 2:30:00 PM GMT+5:30         ¦ 2026-03-14T09:00:00.000Z
            d                 ¦ 14.03.2026 10:30 America/New_York      ¦ 2026-03-14T14:30:00.000Z
            d@Europe/Berlin   ¦ 14.07.2026~2026-03-14T10:30Z           ¦ 2026-07-13T22:00:00.000Z~2026-03-14T10:30:00.000Z
            d:mdy@US/Central  ¦ 11/1/2026 1:30 CDT~11/1/2026 1:30 CST  ¦ 2026-11-01T06:30:00.000Z~2026-11-01T07:30:00.000Z
            d@+05:30          ¦ 14.03.2026 10:30                       ¦ 2026-03-14T05:00:00.000Z
            """)
    void a_column_gets_one_form(String option, String cells, String stored) throws IOException {
        importCells(cells, "--dates=" + option);
        assertThat(select("d")).isEqualTo(stored);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', textBlock = """
            d               ¦ 1/1/2026~02/11/2026          ¦ --dates d:dmy for 2026-11-02, or --dates d:mdy for 2026-02-11
            d@UTC           ¦ 14.03.26                     ¦ --dates d:dmy@UTC for 2026-03-14, or --dates d:ymd@UTC for 2014-03-26
            d               ¦ 14.03.2026~3/4/2026          ¦ "3/4/2026" in the column d is ambiguous
            d               ¦ 14/03/2026~03/14/2026        ¦ another order than "14/03/2026" in line 2
            d:mdy           ¦ 1/2/2026~14/03/2026          ¦ no day of the calendar in the order mdy
            d               ¦ 14.03.2026~29.02.2026        ¦ no day of the calendar
            d               ¦ 2026-14-03                   ¦ no day of the calendar
            d               ¦ 1.12.3                       ¦ no day of the calendar
            d               ¦ 31.02.26                     ¦ only if its year comes first
            d               ¦ 14.03.2026~n/a               ¦ "n/a" in the column d is no date
            d               ¦ before 14.03.2026            ¦ is no date
            d               ¦ March 2026                   ¦ is no date
            d               ¦ 14.03.2026 25:00             ¦ is no date
            d               ¦ 3/14/2026 13:00 AM           ¦ is no date
            d               ¦ 46095                        ¦ format the column as dates
            d               ¦ 14.03.2026 10:30Z~15.03.2026 ¦ --dates d@UTC
            d               ¦ 14.03.2026 10:30 IST         ¦ the zone that IST stands for
            d               ¦ 14.03.2026 10:30 +25:00      ¦ unknown zone +25:00
            d               ¦ 14.03.2026 09:00-11:00       ¦ is no date
            d               ¦ 31.12.9999 23:00 -05:00      ¦ years 0 to 9999
            d@Europe/Berlin ¦ 14.03.2026 10:30 PST         ¦ no time of Europe/Berlin
            d@Europe/Berlin ¦ 29.03.2026 2:30              ¦ does not exist in Europe/Berlin
            d@Europe/Berlin ¦ 25.10.2026 2:30              ¦ write +02:00 or +01:00
            d@Berlin        ¦ 14.03.2026                   ¦ unknown zone "Berlin"
            d:dym           ¦ 14.03.2026                   ¦ COLUMN[:dmy|mdy|ymd]
            d,d             ¦ 14.03.2026                   ¦ twice
            due             ¦ 14.03.2026                   ¦ the columns are _id, d
            """)
    void a_doubt_is_refused_before_anything_is_written(String option, String cells, String message) {
        assertThatThrownBy(() -> importCells(cells, "--dates=" + option))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(message);
        assertThat(select("_id")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', textBlock = """
            true  ¦ 14.03.2026~02.11.2026
            true  ¦ 1.2.2026
            true  ¦ 14.03.26
            true  ¦ n/a~open~3/4/26
            true  ¦ 2026-03-14~2026/03/14
            true  ¦ 14 Mar 2026
            true  ¦ 2026-03-14 02:30 PM
            false ¦ 2026-03-14~2026-03-14T10:30:00.000Z~2026-03-14 10:30:00+01
            false ¦ 1.2.3~1.2.10~1.12.26~10.11.12
            false ¦ 2024.1.3
            false ¦ 6.1.7601
            false ¦ 10.1.12.26
            false ¦ 555-12-2026
            false ¦ 12 Main 2026
            """)
    void without_the_option_dates_stay_text_with_a_warning(boolean warns, String cells) throws IOException {
        importCells(cells, "--types");
        assertThat(select("d")).isEqualTo(cells);
        assertThat(db.warnings().contains("--dates d converts")).isEqualTo(warns);
    }

    @Test
    void the_last_row_decides_for_the_batches_before_it() throws IOException {
        String ambiguous = "02/11/2026~".repeat(1_100);
        assertThatThrownBy(() -> importCells(ambiguous + "14/3/2026", "--dates=d:mdy"))
                .hasMessageContaining("1102");
        importCells(ambiguous + "3/14/2026", "--dates=d");
        assertThat(select("d")).isEqualTo("2026-02-11~".repeat(1_100) + "2026-03-14");
    }

    @Test
    void imported_dates_can_be_queried_as_dates() throws IOException {
        importFile(
                "f.csv", "day,seen\n02.11.2026,02.11.2026\n14.03.2026,14.03.2026", "--dates=day, seen@UTC", "--id=day");
        assertThat(select("_id")).isEqualTo("2026-03-14~2026-11-02");
        assertThat(select("day < '2026-06-01'")).isEqualTo("true~false");
        assertThat(select("date_part(seen, 'month')")).isEqualTo("3~11");
        assertThat(select("date_part(date_cast(day, 'YYYY-MM-DD'), 'month')")).isEqualTo("3~11");
    }

    @Test
    void json_fields_are_named_by_their_paths() throws IOException {
        importFile("f.json", """
                {"_id": 1, "items": [{"due": "2/11/2026"}, {"due": null}, {"due": ""}, {"due": "14/3/2026"}],
                 "a, b": "14.03.2026", "Order Date": "14.03.2026", "paid: on": "14.03.2026"}""", "--dates=items.due", "--dates=`a, b`");
        assertThat(select("[`a, b`, items]")).isEqualTo("""
                ["2026-03-14",[{"due":"2026-11-02"},{"due":null},{"due":""},{"due":"2026-03-14"}]]""");
        assertThat(db.warnings()).hasLineCount(2).contains("--dates 'Order Date'", "--dates '`paid: on`'");
    }

    @Test
    void each_doubtful_date_warns_once() throws IOException {
        importFile("f.csv", "_id,,d\na,x,3/14/26 10:30:00.1234\nb,y,\n", "--dates=d");
        assertThat(db.warnings())
                .contains("1950 to 2049", "--dates d:1930", "fraction of a millisecond", "column_2 (2 times)");
    }
}
