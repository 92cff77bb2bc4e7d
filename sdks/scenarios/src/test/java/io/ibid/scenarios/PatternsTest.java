package io.ibid.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A pattern that matched too much would let every SDK pass. */
final class PatternsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            1                   | {"$int": "1"}     | 1.0
            0.0                 | 0.0               | {"$float": "8000000000000000"}
            9007199254740993    | 9007199254740993  | 9007199254740992
            {"$bytes": "00ff"}  | {"$bytes": "00ff"} | [0, 255]
            {"a": null}         | {"a": null}       | {"b": null}
            {"a": 1}            | {"a": 1}          | {"a": 1, "b": 2}
            [1, 2]              | [1, 2]            | [2, 1]
            [1]                 | [1]               | [1, 2]
            "*"                 | false             | null
            {"$having": {"a": 1}} | {"a": 1, "b": 2} | {"b": 2}
            {"$contains": "b"}  | "abc"             | "ac"
            {"$json": [1.0]}    | "[1.0]"           | "[1]"
            {"$count": 1}       | [7]               | []
            {"$each": 1}        | [1, 1]            | [1, 2]
            {"$some": 1}        | [2, 1]            | [2]
            {"$oneOf": [1, 2]}  | 2                 | 3
            {"$not": 1}         | 2                 | 1
            {"$above": 1, "$below": 3} | 2          | 3
            {"$above": 1}       | 1.5               | 1
            """)
    void a_pattern_tells_a_matching_value_from_another(String pattern, String matching, String other) {
        assertThat(Patterns.matches(plain(pattern), plain(matching))).isTrue();
        assertThat(Patterns.matches(plain(pattern), plain(other))).isFalse();
    }

    private static Object plain(String json) {
        return Notation.untag(Notation.parse(json));
    }
}
