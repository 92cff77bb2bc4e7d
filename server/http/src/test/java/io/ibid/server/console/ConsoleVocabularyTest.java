package io.ibid.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.function.Functions;
import io.ibid.core.query.syntax.TokenKind;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The query editor highlights and completes from its own word lists, which must match the engine's vocabulary. */
class ConsoleVocabularyTest {
    private static List<String> listed(String name) throws IOException {
        try (InputStream in = ConsoleVocabularyTest.class.getResourceAsStream("query/words.js")) {
            Matcher list =
                    Pattern.compile(" " + name + " = words\\(`([^`]*)`").matcher(new String(in.readAllBytes(), UTF_8));
            assertThat(list.find()).as("words.js has the list %s", name).isTrue();
            return List.of(list.group(1).strip().split("\\s+"));
        }
    }

    private static List<String> keywords(boolean reserved) {
        return Arrays.stream(TokenKind.values())
                .filter(kind -> kind.isKeyword() && kind.isReserved() == reserved)
                .map(TokenKind::name)
                .toList();
    }

    @Test
    void the_editor_knows_every_keyword_and_function() throws IOException {
        assertThat(listed("RESERVED")).hasSameElementsAs(keywords(true));
        assertThat(listed("UNRESERVED")).hasSameElementsAs(keywords(false));
        assertThat(listed("FUNCTIONS")).containsAll(Functions.names());
    }
}
