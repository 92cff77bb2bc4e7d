package io.ibid.postgres.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NumericTypeTest {
    @ParameterizedTest
    @CsvSource({"1.0, 1", "1.00, 1", "2.50, 2.5", "100, 100", "0.00, 0"})
    void equal_keys_of_a_column_without_a_scale_have_one_id(String text, String id) {
        assertThat(new NumericType(0, 0, true, Decimals.DEFAULT).fromSql(text)).isEqualTo(Value.of(id));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DEFAULT | 19 | 4 | 12.5000                | 12.5
            DEFAULT | 19 | 4 | 123456789012345.5000   | 123456789012345.5
            DEFAULT | 19 | 4 | 999999999999999.9999   | "999999999999999.9999"
            DEFAULT |  0 | 0 | 7                      | 7.0
            DEFAULT |  0 | 0 | 0.10000000000000000000 | 0.1
            DEFAULT |  0 | 0 | 0.10000000000000000001 | "0.10000000000000000001"
            DEFAULT |  0 | 0 | 9007199254740991       | 9007199254740991.0
            DEFAULT |  0 | 0 | 9007199254740992       | "9007199254740992"
            NUMBER  |  0 | 0 | 9.50                   | 9.5
            STRING  | 10 | 2 | 9.50                   | "9.50"
            LEGACY  | 10 | 2 | 9.50                   | 9.5
            LEGACY  | 19 | 4 | 12.5000                | "12.5000"
            LEGACY  |  0 | 0 | 7                      | "7"
            """)
    void a_decimal_is_a_number_where_that_is_exact(
            Decimals decimals, int precision, int scale, String text, String field) {
        assertThat(new NumericType(precision, scale, false, decimals).fromSql(text))
                .isEqualTo(Json.parse(field));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DEFAULT | 0.30000000000000004    | 0.3
            DEFAULT | 0.09999999999999432    | 0.1
            DEFAULT | 21.989000000000004     | 21.989
            DEFAULT | 3.141592653589793      | 3.141592653589793
            DEFAULT | 1.000000000001         | 1.000000000001
            DEFAULT | 1.2345678901234567e-12 | 0.0000000000012345678901234567
            DEFAULT | "0.30000000000000004"  | 0.30000000000000004
            LEGACY  | 0.30000000000000004    | 0.30000000000000004
            """)
    void a_column_without_a_scale_drops_only_the_noise_of_floats(Decimals decimals, String field, String text)
            throws UnfitValue {
        assertThat(new NumericType(0, 0, false, decimals).toSql(Json.parse(field)))
                .isEqualTo(text);
    }
}
