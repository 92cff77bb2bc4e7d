package io.ibid.postgres.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which columns sync after a series of migrations and updates. No test needs PostgreSQL. */
class ColumnHistoryTest {
    /**
     * A step is new options in braces, or the columns in the order of their numbers. Among these, {@code -} is a dropped
     * one, and a leading {@code NEW} means another table. A suffix marks a flag or a time ({@code ?}), the primary key
     * ({@code !}), and a column that the publication's list has ({@code +}) or lacks ({@code ~}).
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {}; a token                                                     | token EXPOSED
            {'allow':'token'}; a token                                      | ""
            {}; a has_token? token_count                                    | ""
            {}; a; a b token                                                | b HELD_BACK, token HELD_BACK
            {}; a; a b; {'allow':'b'}                                       | ""
            {}; a; a b; {'allow':'b'}; {}                                   | ""
            {}; a; a b; a c                                                 | c HELD_BACK
            {}; a; a b; {'omit':'a'}                                        | a OMITTED, b HELD_BACK
            {}; a; a b; {'omit':'b'}; {}                                    | b HELD_BACK
            {}; a; a b; {'readOnlyColumns':'b'}                             | ""
            {}; a; a b; NEW b a                                             | b HELD_BACK
            {}; a; a b; NEW c a                                             | c HELD_BACK
            {}; a b; a c                                                    | ""
            {}; a b; a token                                                | token HELD_BACK
            {'allow':'token'}; a token; a push_token                        | ""
            {}; a b; a -; a - b                                             | ""
            {}; a; a a_new; - a                                             | ""
            {}; a; a a_new; a_old a                                         | ""
            {}; a; a token; - a                                             | a HELD_BACK
            {'omit':'pay'}; pay; pay pay_new; - pay                         | pay OMITTED
            {'omit':'pay'}; pay; pay_old pay                                | pay_old HELD_BACK, pay OMITTED
            {'omit':'pay'}; pay a; a pay                                    | a HELD_BACK, pay OMITTED
            {'omit':'pay'}; pay; wage; wage pay2                            | wage OMITTED, pay2 HELD_BACK
            {'omit':'pay'}; pay a; wage a; NEW a wage                       | wage OMITTED
            {'omit':'pay'}; pay a; wage a; - a wage                         | wage OMITTED
            {'omit':'pay'}; pay a; wage a; {'omit':'wage'}; NEW pay a       | pay OMITTED
            {'omit':'pay'}; - pay a; - wage a; wage a                       | wage OMITTED
            {'omit':'pay'}; pay a; - a wage; {}                             | wage HELD_BACK
            {'omit':'pay'}; pay a; - a; {}; - a pay                         | pay HELD_BACK
            {'omit':'pay'}; pay; {}                                         | ""
            {'omit':'password'}; password; {}                               | password EXPOSED
            {'columns':'a'}; a b; a b c                                     | b OMITTED, c UNLISTED
            {'columns':'a'}; a; a a_new; - a                                | ""
            {'columns':'a'}; a; a b; {}                                     | b HELD_BACK
            {'columns':'a'}; a; a token; {'columns':['a','token']}          | ""
            {'columns':'a'}; id! a; - a token!                              | token HELD_BACK
            {}; a+ pay~; a+ pay~ b+                                         | pay UNPUBLISHED, b HELD_BACK
            {}; a+ pay~; a+ pay+                                            | pay HELD_BACK
            {}; a+ pay~; a pay                                              | pay HELD_BACK
            """)
    void a_new_column_syncs_only_if_it_is_asked_for(String steps, String expected) {
        TableChoice options = options("{}");
        List<CatalogColumn> columns = List.of();
        ColumnHistory history = ColumnHistory.NONE;
        long table = 1;
        for (String step : steps.split("; ", -1)) {
            if (step.startsWith("{")) {
                options = options(step);
            } else {
                table += step.startsWith("NEW ") ? 1 : 0;
                columns = columns(table, step.replace("NEW ", ""));
            }
            history = history.next(options, columns);
            Value stored = Value.Struct.EMPTY.with(ColumnHistory.FIELD, history.encode());
            assertThat(ColumnHistory.of(stored, options, columns).next(options, columns))
                    .as("after a restart")
                    .isEqualTo(history);
        }

        assertThat(states(history)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {}             | 'columns':{'token':[1]}                                                             | token jwt   | token EXPOSED, jwt HELD_BACK |
            {'omit':'pay'} | 'columns':{'token':[1]},'names':{'token':1,'pay':2,'wage':2},'formerNames':['pay']  | token wage jwt | token EXPOSED, wage OMITTED, jwt HELD_BACK |
            {'omit':'pin'} | 'columns':{'pin_new':[2]},'names':{'pin':2,'pin_new':2},'formerNames':['pin_new']   | - pin       | pin OMITTED                | pin_new
            {}             | 'columns':{'a':[1]},'names':{'a':1,'pay':2}                                         | a pay       | pay HELD_BACK              |
            """)
    void the_shape_of_an_older_release_is_the_start_of_a_history(
            String given, String shape, String present, String expected, String leaked) {
        List<CatalogColumn> columns = columns(1, present);

        ColumnHistory history = ColumnHistory.of(json("{'oid':1," + shape + "}"), options(given), columns)
                .next(options(given), columns);

        assertThat(states(history)).isEqualTo(expected);
        assertThat(history.withdrawnFields())
                .containsAll(Stream.ofNullable(leaked).toList());
    }

    @Test
    void secrets_are_recognized_in_each_spelling() {
        assertThat(List.of(
                        "twoFactorSecret",
                        "twoFactorBackupCodes",
                        "APIKey",
                        "accesstoken",
                        "token2",
                        "PIN",
                        "recovery-codes",
                        "totp_seed"))
                .allMatch(SecretNames::looksSecret);
        assertThat(List.of(
                        "secretary", "shipping", "pinned", "token_type", "postal_code", "sort_key", "2", "tokenizer"))
                .noneMatch(SecretNames::looksSecret);
    }

    @Test
    void a_message_loses_hidden_values_but_confirms_no_guess() {
        assertThat(HiddenValues.redact("bad (1,4711,\"a\"\"b\")", List.of("1", "4711", "a\"b"), "{}"))
                .isEqualTo("bad (1,[hidden],\"[hidden]\")");
        assertThat(HiddenValues.redact("bad note 4710 4711", List.of("4711"), "{\"note\":\"4710 4711\"}"))
                .isEqualTo("bad note 4710 4711");
    }

    private static String states(ColumnHistory history) {
        return history.present()
                .filter(column -> !column.is(Exposure.State.SYNCS))
                .map(column -> column.name() + " " + column.exposure().state())
                .collect(Collectors.joining(", "));
    }

    private static List<CatalogColumn> columns(long table, String text) {
        List<CatalogColumn> columns = new ArrayList<>();
        String[] words = text.split(" +", -1);
        for (int i = 0; i < words.length; i++) {
            String word = words[i];
            CatalogColumn.Listing listing = word.endsWith("+")
                    ? CatalogColumn.Listing.LISTED
                    : word.endsWith("~") ? CatalogColumn.Listing.UNLISTED : CatalogColumn.Listing.NO_LIST;
            if (!word.equals("-")) {
                columns.add(new CatalogColumn(
                        table,
                        word.replaceAll("\\W", ""),
                        i + 1,
                        word.endsWith("?"),
                        word.endsWith("!"),
                        false,
                        listing));
            }
        }
        return columns;
    }

    private static TableChoice options(String singleQuoted) {
        return TableOptions.of("t", json(singleQuoted)).choice(TableName.parse("t"), Decimals.DEFAULT);
    }

    private static Value json(String singleQuoted) {
        return Json.parse(singleQuoted.replace('\'', '"'));
    }
}
