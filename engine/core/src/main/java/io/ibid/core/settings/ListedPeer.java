package io.ibid.core.settings;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An entry of {@code transports_discovered_peers}, such as {@code {'address': 'tcp://10.0.0.7:4040', 'type': 'force'}}.
 *
 * @param address {@code HOST:PORT}
 * @param isForced whether to connect even if the mesh does not need the link
 */
public record ListedPeer(String address, boolean isForced) {
    private static final Pattern ADDRESS =
            Pattern.compile("tcp://((?:\\[[^\\[\\]\\s/]+]|[^\\[\\]\\s/:]+):([1-9][0-9]{0,4}))/?");
    private static final int MAX_PORT = 65_535;
    private static final Value FORCE = Value.of("force");
    private static final List<Value> TYPES = List.of(FORCE, Value.of("candidate"), Value.MISSING);

    /** Returns null if the entry is invalid. */
    private static @Nullable ListedPeer parse(Value entry) {
        if (!(entry instanceof Value.Struct fields && fields.get("address") instanceof Value.Text(String address))) {
            return null;
        }
        Matcher matcher = ADDRESS.matcher(address);
        Value type = fields.get("type");
        return matcher.matches() && Integer.parseInt(matcher.group(2)) <= MAX_PORT && TYPES.contains(type)
                ? new ListedPeer(Objects.requireNonNull(matcher.group(1)), type.equals(FORCE))
                : null;
    }

    /** Any array is accepted, as in version 0.1. An invalid entry causes a warning and is skipped. */
    enum Entries implements Domain<List<ListedPeer>> {
        ONLY;

        @Override
        public Value accept(String parameter, Value given) {
            if (given instanceof Value.Array) {
                return given;
            }
            throw refusal(parameter, given);
        }

        @Override
        public List<ListedPeer> read(Value accepted) {
            return elements(accepted).stream()
                    .map(ListedPeer::parse)
                    .filter(Objects::nonNull)
                    .toList();
        }

        @Override
        public @Nullable String warning(Value accepted) {
            return elements(accepted).stream()
                    .filter(entry -> parse(entry) == null)
                    .findFirst()
                    .map(entry -> "the peer " + Domain.shown(entry)
                            + " is ignored; expected {'address': 'tcp://HOST:PORT', 'type': 'force' or 'candidate'}")
                    .orElse(null);
        }

        private static List<Value> elements(Value accepted) {
            return ((Value.Array) accepted).elements();
        }

        @Override
        public String text() {
            return "an array";
        }
    }
}
