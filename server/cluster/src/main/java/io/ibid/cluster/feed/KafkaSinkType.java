package io.ibid.cluster.feed;

import io.ibid.cluster.KafkaSettings;
import io.ibid.core.value.Value;
import io.ibid.server.feed.FeedSource;
import io.ibid.server.feed.Sink;
import io.ibid.server.feed.SinkType;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Role;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The configuration of a {@link KafkaSink}. */
public final class KafkaSinkType implements SinkType {
    private static final Pattern TOPIC = Pattern.compile("(?!\\.{1,2}$)[A-Za-z0-9._-]{1,249}");

    /** Matches Kafka's own topics and the logs of clusters. */
    private static final Pattern RESERVED_TOPIC = Pattern.compile("__.*|ibid-[0-9a-f]{16}-.*");

    private static final int PARTITIONS_DEFAULT = 10;
    private static final int PARTITIONS_MAX = 1_000;

    private final @Nullable KafkaSettings own;

    /** Creates the type for a server without brokers of its own. Each feed must then name its brokers. */
    public KafkaSinkType() {
        this.own = null;
    }

    /**
     * Creates the type for a server of a cluster.
     *
     * @param own the brokers for feeds that name none
     */
    public KafkaSinkType(KafkaSettings own) {
        this.own = own;
    }

    @Override
    public String name() {
        return "kafka";
    }

    @Override
    public Value.Struct configure(Fields requested, Role role) {
        requested.allowOnly("type", "topic", "brokers", "partitions", "properties");
        String topic = requested.text("topic");
        if (!TOPIC.matcher(topic).matches()) {
            throw Fields.invalid("\"topic\" must have 1 to 249 letters, digits, dots, hyphens or underscores");
        }
        if (RESERVED_TOPIC.matcher(topic).matches()) {
            throw Fields.invalid("the topic " + topic + " is reserved for Kafka or for the log of a cluster");
        }
        if (requested.has("properties") && !requested.has("brokers")) {
            throw Fields.invalid("\"properties\" need \"brokers\"");
        }
        settings(requested);
        if (role != Role.OPERATOR && needsOperator(requested)) {
            throw Failure.unauthorized(
                            "a feed with Kafka properties, or to the server's own brokers, needs the operator key")
                    .rejection();
        }
        return Value.Struct.builder()
                .put("type", Value.of(name()))
                .put("topic", Value.of(topic))
                .put("brokers", requested.has("brokers") ? requested.get("brokers") : Value.NULL)
                .put("partitions", Value.of(partitions(requested)))
                .put("properties", requested.has("properties") ? requested.get("properties") : Value.NULL)
                .build();
    }

    /**
     * Requires the operator key for properties, which can name this machine's files and classes, and for the server's
     * own brokers, which are reached with the server's credentials.
     */
    @Override
    public boolean needsOperator(Fields configuration) {
        return configuration.has("properties") || !configuration.has("brokers");
    }

    @Override
    public List<String> hosts(Fields configuration) {
        return Stream.of(settings(configuration).brokers().split(",", -1))
                .map(broker -> broker.replaceFirst("^\\w+://", ""))
                .toList();
    }

    @Override
    public List<String> secretFields() {
        return List.of("properties");
    }

    /** Lists only the names of the properties, since their values may be passwords. */
    @Override
    public Value.Struct describe(Fields configuration) {
        return Value.Struct.builder()
                .put("type", Value.of(name()))
                .put("topic", configuration.get("topic"))
                .put("brokers", configuration.get("brokers"))
                .put(
                        "propertyNames",
                        new Value.Array(properties(configuration).keySet().stream()
                                .<Value>map(Value::of)
                                .toList()))
                .build();
    }

    @Override
    public Sink open(Fields configuration, FeedSource source) {
        return new KafkaSink(settings(configuration), configuration.text("topic"), partitions(configuration), source);
    }

    private KafkaSettings settings(Fields fields) {
        if (fields.has("brokers")) {
            return KafkaSettings.of(fields.text("brokers"), properties(fields));
        }
        if (own == null) {
            throw Fields.invalid("the sink needs \"brokers\", because this server has no --kafka");
        }
        return own;
    }

    private static int partitions(Fields fields) {
        return (int) fields.number("partitions", 1, PARTITIONS_MAX, PARTITIONS_DEFAULT);
    }

    private static Map<String, String> properties(Fields fields) {
        Map<String, String> properties = new TreeMap<>();
        Value.Struct given = fields.has("properties") ? fields.object("properties") : Value.Struct.EMPTY;
        for (int i = 0; i < given.size(); i++) {
            properties.put(given.name(i), new Fields(given).text(given.name(i)));
        }
        return properties;
    }
}
