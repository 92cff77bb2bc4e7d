package io.ibid.core.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the hashes of two logins' rules tell about each other. */
class RightsTest {

    private static final int ORDERS = "orders".hashCode();

    private static Rights rights(String rule) {
        String rules = "{\"queriesByCollection\":{\"orders\":[" + Json.write(Value.of(rule)) + "]}}";
        return Rights.of(Permissions.parse("{\"read\":" + rules + ",\"write\":" + rules + "}"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '~', textBlock = """
            _id.shop == 'north';                       'north' = _id.shop;                    covers
            _id.shop IN ["north", "south"];            _id.shop == 'north';                   covers
            _id.shop IN ('north', 'south');            _id.shop IN ["south"];                 covers
            contains(['north', 'south'], _id.shop);    _id['shop'] == 'north';                covers
            array_contains([1, 2], _id.shop);          _id.shop = 2;                          covers
            _id.shop == 'north' || _id.shop == 'east'; _id.shop = 'east' AND _id.day > 3;     covers
            true;                                      _id LIKE 'north%';                     covers
            _id LIKE 'north%';                         _id  like  'north%';                   covers
            starts_with(_id, 'north/');                starts_with(_id, 'north/till 1');      covers
            _id.shop == 'north';                       _id.shop == 'south';                   disjoint
            _id.shop == 1;                             _id.shop == '1';                       disjoint
            _id.shop IN ["north", "east"];             _id.shop = 'south' AND _id.day > 3;    disjoint
            starts_with(_id, 'north/');                starts_with(_id, 'east/');             disjoint
            _id.shop == 'north';                       _id.shop IN ["north", "south"];        unknown
            _id.shop == 'north';                       _id.owner == 'ann';                    unknown
            _id.shop == 1;                             _id.shop == 1.0;                       unknown
            _id.shop NOT IN ('north');                 _id.shop == 'north';                   unknown
            starts_with(_id, 'north');                 starts_with(_id, 'northeast/');        unknown
            """)
    void rules_compare(String relay, String end, String expected) {
        Rights ofRelay = rights(relay);
        List<IdSet> wanted = rights(end).read().of(ORDERS);

        boolean covers = wanted.stream().allMatch(ids -> ofRelay.mayRelay(ORDERS, ids));
        boolean isDisjoint = wanted.stream()
                .allMatch(ids -> ofRelay.read().of(ORDERS).stream().allMatch(ids::isDisjointFrom));

        assertThat(covers ? "covers" : isDisjoint ? "disjoint" : "unknown").isEqualTo(expected);
    }

    @Test
    void the_encoding_names_no_collection_field_or_value() {
        Rights rights = rights("_id.shop == 'north' && _id.day > 3");
        ByteWriter out = new ByteWriter();
        rights.encode(out);

        assertThat(new String(out.toByteArray(), StandardCharsets.ISO_8859_1))
                .doesNotContain("orders", "shop", "north");
        assertThat(Rights.decode(new ByteReader(out.toByteArray()))).isEqualTo(rights);
        assertThat(rights.read().of("menu".hashCode())).isEmpty();
    }
}
