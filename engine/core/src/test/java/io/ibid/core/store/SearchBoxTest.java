package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.Schemas;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.IndexShape.Kind;
import io.ibid.core.query.plan.StatementOptions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What people type finds what is stored, with and without an index. */
@Tag("slow")
class SearchBoxTest {
    private static final String BOX = "MATCH(name, PLAIN_QUERY(:q))";
    private static final String RAW = "MATCH(name, :q)";

    private final SearchedStore store = new SearchedStore(1);

    @BeforeEach
    void index() {
        store.index("words", Kind.FULLTEXT, "name", "lines", "lines.name");
    }

    @AfterEach
    void close() {
        store.close();
    }

    private List<String> ids(String from, String condition, String typed) {
        String select = "SELECT _id FROM " + from + " WHERE " + condition + " ORDER BY _id";
        List<String> rows = store.run(select, typed);
        assertThat(store.run("EXPLAIN " + select, typed).toString()).contains("searchScan");
        assertThat(rows).as(typed).isEqualTo(store.run(select.replace("WHERE", "USE INDEX '' WHERE"), typed));
        return rows.stream().map(row -> row.replaceAll("\\D", "")).toList();
    }

    private void check(boolean isFound, String condition, String stored, String... typed) {
        store.run("INSERT INTO c DOCUMENTS ({'_id': 1, 'name': :q}) ON ID CONFLICT DO UPDATE", stored);
        for (String text : typed) {
            assertThat(ids("c", condition, text)).as(text + " in " + stored).hasSize(isFound ? 1 : 0);
        }
    }

    private void findsAtEachKey(String stored, String typed) {
        for (int keys = 1; keys <= typed.length(); keys++) {
            check(true, BOX, stored, typed.substring(0, keys));
        }
    }

    @Test
    void nothing_in_a_plain_query_is_syntax() {
        findsAtEachKey("DO NOT DISTURB sign", "DO NOT DISTURB");
        findsAtEachKey("24\" Dell UltraSharp monitor", "24\" dell monitor");
        findsAtEachKey("The big red one", "the \"one (big* red)!");
        check(false, BOX, "TRICK", "TRICK OR TREAT", "tr* trick", "tri ", "", "*", "\"");
    }

    @Test
    void a_quote_after_a_digit_closes_a_phrase_but_opens_none() {
        check(true, RAW, "24\" Dell UltraSharp monitor ½", "24\" dell monitor", "24” dell mon*", "½\" dell monitor");
        check(true, RAW, "iPhone 15 red case", "\"iphone 15\" case");
    }

    @Test
    void korean_is_found_at_each_key() {
        check(true, BOX, "장바구니", "ㅈ", "자", "장", "장ㅂ", "장바", "장박", "장바구", "장바군", "장바구니");
        check(true, BOX, "닭갈비 달걀", "달", "닭", "닭ㄱ", "닭갋", "닭갈비 달갸");
        check(true, BOX, "달걀 사과 의자 돼지 아까 없어", "닭", "삭", "사고", "으", "읮", "도", "앆", "업", "없ㅇ");
        check(true, BOX, "500원 커피-우유", "500ㅇ", "500 우", "커핑", "커피-웅");
        check(false, BOX, "장바구니", "ㅊ", "재", "잔", "장ㅅ", "장반", "장바규", "자 ");
        check(true, BOX, "가".repeat(22), "가".repeat(20) + "각");
    }

    @Test
    void spellings_find_each_other_at_each_key() {
        for (String group : List.of(
                "AB-1234|AB1234|ab 1234|AB_1234",
                "T-Shirt|tshirt",
                "Wi-Fi|WiFi",
                "O'Leary|OLeary|O’Leary|O´Leary",
                "Hawaiʻi|Hawaii|Hawai'i",
                "Cola 500ml|cola 500 ml",
                "½ chicken|1/2 chicken",
                "1¾l|1 3/4 l",
                "U.S.A.|usa",
                "978-3-16-148410-0|9783161484100",
                "SW1A 1AA|sw1a1aa",
                "WH-1000XM4|wh1000xm4|wh 1000-xm4",
                "Müller|MUELLER|Mu\u0308ller",
                "Müller|muller",
                "Größe|groesse",
                "Århus|Aarhus",
                "Søren|Soeren",
                "Müller-Lüdenscheidt|muellerluedenscheidt",
                "مدرسة|مدرسه",
                "ज\u093cरूर|जरूर|\u095bरूर",
                "हाँ|हां",
                "ラーメン|らーめん")) {
            for (String stored : group.split("\\|", -1)) {
                for (String typed : group.split("\\|", -1)) {
                    check(true, RAW, stored, typed, '"' + typed + '"');
                    findsAtEachKey(stored, typed);
                }
            }
        }
        findsAtEachKey("702.611.50 030/123456", "70261150 030123456");
        findsAtEachKey("الكتاب", "كتاب");
        check(true, RAW, "كتاب", "الكتاب", "بالكتاب");
    }

    @Test
    void sizes_and_thousands_are_found_as_they_are_typed() {
        for (String stored : List.of("M8×20 bolt", "M8 × 20 bolt", "M8x20 bolt")) {
            List.of("m8x20", "m8 x 20", "m8×20", "m8 × 20", "m8× 20", "m8 ×20", "m8 20")
                    .forEach(typed -> findsAtEachKey(stored, typed));
        }
        check(true, RAW, "Nike×Dior ×2 3×", "nike dior 2 3 NOT x");
        List.of("10000mah", "10000 mah", "10,000 mah", "1000000")
                .forEach(typed -> findsAtEachKey("10,000mAh 1,000,000", typed));
        findsAtEachKey("WH-1000XM4", "wh1000 xm4");
        check(false, RAW, "1,5 129,99 2023,2024", "15", "12999", "20232024");
    }

    @Test
    void a_phrase_may_mix_spellings() {
        String stored = "Müllers Herren-T-Shirt 2XL blau";
        check(true, RAW, stored, "\"muellers herren tshirt 2 xl bl\"*", "\"t shirt 2xl blau\"", "herrentshirt");
        check(false, RAW, stored, "\"tshirt shirt\"", "\"2 blau\"", "\"shirt xl\"", "blau NOT tshirt");
    }

    @Test
    void other_words_and_numbers_stay_apart() {
        check(
                false,
                RAW,
                "129.99 1.5 1/4 2½ blue pot, the rapist",
                "12999",
                "15",
                "14",
                "21",
                "blu",
                "poet",
                "therapist");
    }

    @Test
    void forms_have_limits() {
        check(true, RAW, "a1b2c3", "b");
        check(false, RAW, "a1b2c3d", "b");
        check(true, RAW, "a-b-c-d-e-f-g-h-i-ü", "abcdefgh", "bcd", "hiue");
        check(false, RAW, "a-b-c-d-e-f-g-h-i-ü", "abcdefghi", "bcde");
        check(true, RAW, "a-" + "ж".repeat(40) + " " + "ü".repeat(70), "a" + "ж".repeat(40), "ue".repeat(70));
    }

    @Test
    void the_elements_of_a_list_are_found_but_not_its_hidden_entries() {
        store.run("""
                INSERT INTO c DOCUMENTS ({'_id': 1, 'lines': {
                  'a': {'at': [0, 1], 'value': {'_id': 'a', 'name': 'valve'}}, 'b': {'value': {'name': 'gone'}}}})""", "");
        assertThat(ids("c", "MATCH(lines.name, :q)", "valve NOT gone")).containsExactly("1");
        assertThat(ids("COLLECTION c (lines LIST)", "MATCH(lines, :q)", "valve NOT gone"))
                .containsExactly("1");

        store.options = store.options.withSchema(Schemas.parse("COLLECTION c (name STRING, lines LIST (name STRING))"));
        Statement.prepare("CREATE FULLTEXT INDEX declared ON c (lines.name)", store.options);
        store.run("UPDATE c SET lines = array_append(lines, {'_id': 'p', 'name': 'pump'})", "");
        for (String field : List.of("lines", "lines.name", "[name, lines.name]")) {
            assertThat(ids("c", "MATCH(" + field + ", :q)", "valve pump")).containsExactly("1");
        }
    }

    @Test
    void text_in_maps_and_arrays_is_found() {
        store.run("""
                INSERT INTO c DOCUMENTS
                  ({'_id': 1, 'name': {'de': 'Salz', 'en': 'salt'}, 'lines': [{'name': 'salt', 'note': 'fine'}, 7]}),
                  ({'_id': 2, 'name': 'salt', 'lines': {'l1': {'name': 'salt'}}})""", "");
        store.index("covering", Kind.ORDERED, "lines.name");
        assertThat(ids("c", RAW, "salt")).containsExactly("1", "2");
        assertThat(ids("c", RAW, "de OR \"salz salt\"")).isEmpty();
        assertThat(ids("c", "MATCH(lines, :q)", "salt")).containsExactly("1", "2");
        assertThat(ids("c", "MATCH([name, lines.name], :q)", "salz NOT fine")).containsExactly("1");
        assertThat(store.run(
                        "SELECT _id FROM c USE INDEX 'covering' WHERE lines.name IS MISSING AND MATCH(lines.name, :q)",
                        "salt"))
                .hasSize(1);

        store.run("UPDATE c SET lines = [{'name': 'pepper'}] WHERE _id = 1", "");
        assertThat(ids("c", "MATCH(lines.name, :q)", "pepper NOT salt")).containsExactly("1");

        store.options = StatementOptions.STRICT;
        assertThat(ids("c", RAW, "salt")).containsExactly("2");
        assertThat(ids("c", "MATCH([name, lines], :q)", "pepper NOT salz")).containsExactly("1");
    }
}
