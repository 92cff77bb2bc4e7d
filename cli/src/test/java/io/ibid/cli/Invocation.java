package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;

/** The result of a command that has run in this process. */
record Invocation(int code, String out, String err) {
    static Invocation of(Object... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Main.run(
                new PrintWriter(out),
                new PrintWriter(err),
                Stream.of(words).map(String::valueOf).toArray(String[]::new));
        return new Invocation(code, out.toString(), err.toString());
    }

    /** Returns stdout of a command that must have succeeded. */
    String output() {
        assertThat(code).as(out + err).isZero();
        return out;
    }

    void assertFailure(int expected, String... parts) {
        assertThat(err).startsWith("error: ").contains(parts);
        assertThat(code).isEqualTo(expected);
    }
}
