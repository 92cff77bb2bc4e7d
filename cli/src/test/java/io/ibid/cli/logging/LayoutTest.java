package io.ibid.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class LayoutTest {
    private static final String FORGERY = "x\"}\r\n12:00:00.000 ERROR Forged: \u001b[2J\u2028\u0085";

    private final LoggingEvent event = new LoggingEvent(
            "",
            new LoggerContext().getLogger("io.ibid.Login"),
            Level.WARN,
            "login of {} refused",
            new IllegalStateException(FORGERY, new RuntimeException("the root cause")),
            new Object[] {FORGERY});

    @Test
    void a_text_event_is_one_line_whatever_it_quotes() {
        assertThat(new TextLayout().doLayout(event).stripTrailing())
                .contains(" WARN  Login: login of x\"}\\r\\n12:00", "the root cause")
                .matches("[ -~]+");
    }

    @Test
    void a_json_event_is_one_line_that_keeps_the_text() {
        String line = new JsonLayout().doLayout(event).stripTrailing();
        assertThat(line).matches("[ -~]+").contains("\"level\":\"WARN\"", "the root cause");
        assertThat(((Value.Struct) Json.parse(line)).get("message"))
                .isEqualTo(Value.of("login of " + FORGERY + " refused"));
    }

    @Test
    void a_message_of_the_command_becomes_an_event() {
        StringWriter stderr = new StringWriter();
        new PrintWriter(new LogOptions.JsonLineWriter(stderr), true).println("error: two\nlines");
        assertThat(stderr.toString()).hasLineCount(1).contains("\"level\":\"ERROR\"", "\"error: two\\nlines\"");
    }
}
