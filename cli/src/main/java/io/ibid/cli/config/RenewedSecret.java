package io.ibid.cli.config;

import io.ibid.transfer.message.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A secret whose file another program replaces while this one runs. Each use reads the file again. While the file is
 * missing or invalid, as in the middle of a write, the last valid value is used. Thread-safe.
 *
 * @param <T> the parsed value
 */
final class RenewedSecret<T> implements Supplier<T> {
    private static final Logger log = LoggerFactory.getLogger(RenewedSecret.class);

    private final Key secret;
    private final Setting file;
    private final Function<String, T> parser;
    private T last;
    private boolean hasWarned;

    RenewedSecret(Key secret, Setting file, Function<String, T> parser, T first) {
        this.secret = secret;
        this.file = file;
        this.parser = parser;
        this.last = first;
    }

    @Override
    public synchronized T get() {
        if (Files.isRegularFile(Path.of(file.value()))) { // a pipe can be read only once
            try {
                last = parser.apply(
                        Configuration.readSecret(secret, file).getFirst().value());
                hasWarned = false;
            } catch (CommandFailure invalid) {
                if (!hasWarned) {
                    log.warn("using the previous content of {}: {}", file.value(), invalid.getMessage());
                }
                hasWarned = true;
            }
        }
        return last;
    }
}
