package io.ibid.cli.admin;

import io.ibid.cli.options.KafkaConfigFile;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code ./ibid feeds} that define the sink. */
final class FeedSinkOptions {
    @Option(names = "--webhook", paramLabel = "URL", description = "Post each event to this URL.")
    private @Nullable String webhook;

    @Option(
            names = {"--webhook-secret", "--secret"},
            paramLabel = "SECRET",
            description = "Sign the requests with this base64 secret. Repeat it while you rotate the secret."
                    + " Default: a generated one, which is printed once.")
    private List<String> secrets = new ArrayList<>();

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description = "Requests to the webhook in flight at once, each for another document. Default: 1.")
    private @Nullable Integer concurrency;

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Append each event to this Kafka topic.")
    private @Nullable String topic;

    @Option(
            names = "--kafka",
            paramLabel = "HOST:PORT[,...]",
            description = "The topic's brokers, as the server reaches them. Default: those of the server's cluster.")
    private @Nullable String brokers;

    @Option(
            names = "--kafka-config",
            paramLabel = "FILE",
            description = "A properties file for those brokers, such as TLS and SASL settings. Needs the operator key.")
    private @Nullable Path properties;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "Partitions of the topic, if the server has to create it. Default: 10.")
    private @Nullable Integer partitions;

    boolean isEmpty() {
        return !isWebhook() && !isKafka();
    }

    boolean namesDestination() {
        return webhook != null || topic != null;
    }

    private boolean isWebhook() {
        return webhook != null || !secrets.isEmpty() || concurrency != null;
    }

    private boolean isKafka() {
        return topic != null || brokers != null || properties != null || partitions != null;
    }

    /** Returns the sink's type, and the fields that were given. */
    Value.Struct request() {
        if (isWebhook() && isKafka()) {
            throw CommandFailure.usage("a feed has one sink: give the options of a webhook or of Kafka, not both");
        }
        return Value.Struct.builder()
                .put("type", Value.of(isWebhook() ? "webhook" : "kafka"))
                .put("url", webhook == null ? Value.MISSING : Value.of(webhook))
                .put(
                        "secret",
                        secrets.isEmpty()
                                ? Value.MISSING
                                : new Value.Array(
                                        secrets.stream().<Value>map(Value::of).toList()))
                .put("concurrency", concurrency == null ? Value.MISSING : Value.of((long) concurrency))
                .put("topic", topic == null ? Value.MISSING : Value.of(topic))
                .put("brokers", brokers == null ? Value.MISSING : Value.of(brokers))
                .put("properties", properties == null ? Value.MISSING : read(properties))
                .put("partitions", partitions == null ? Value.MISSING : Value.of((long) partitions))
                .build();
    }

    private static Value read(Path file) {
        Value.Struct.Builder fields = Value.Struct.builder();
        KafkaConfigFile.read(file).forEach((name, value) -> fields.put(name, Value.of(value)));
        return fields.build();
    }
}
